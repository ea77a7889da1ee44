package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.jta.SynodTransactions;
import synod.registry.BranchState;
import synod.testkit.ServerProcess;
import synod.transactions.xa.XaEvent;

/**
 * Kills or pauses each kind of process while a transfer waits at each step of a commit. Afterwards each transfer must be
 * complete or absent, agree with the answer to the application, and leave nothing in doubt. Each test prints its result and the
 * time of the recovery.
 */
@Tag("full")
@ExtendWith(Machines.Removal.class)
final class KillCampaignIT {
    private static final int STEPS = StoppingApplication.STEPS.size();
    private static final int DECIDED = StoppingApplication.DECIDED;
    private static final String BY_DECISION = "A".repeat(DECIDED) + "C".repeat(STEPS - DECIDED);

    private final Machines machines;
    private final String realm;
    private final List<AutoCloseable> started = new ArrayList<>();
    private final List<SynodTransactions> peers = new ArrayList<>();
    private long sinceNanos;

    KillCampaignIT() throws Exception {
        machines = Machines.get();
        assertThat(machines.prepared()).as("branches of an earlier test").isZero();
        realm = machines.name("kill");
        for (String name : StoppingApplication.RESOURCES) {
            Machines.createAccounts(url(name), realm + name, STEPS);
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : started) {
            each.close();
        }
    }

    private String url(String resource) {
        return resource.equals("ledger") ? machines.mariadb : machines.postgres;
    }

    private void startPeer() throws Exception {
        SynodTransactions peer =
                SynodTransactions.start(machines.settings(realm).build());
        started.add(peer);
        peers.add(peer);
        for (String name : StoppingApplication.RESOURCES) {
            peer.dataSource(name, Machines.xa(url(name)));
        }
    }

    private Program application(String style) throws Exception {
        Program application = Program.java(
                machines.log(realm + "-"),
                List.of(
                        StoppingApplication.class.getName(),
                        machines.servers,
                        machines.postgres,
                        machines.mariadb,
                        realm,
                        style));
        started.add(application);
        application.awaitOutput("all stopped");
        assertThat(machines.prepared()).isEqualTo(18);
        sinceNanos = System.nanoTime();
        return application;
    }

    private static void resume(Program application) throws IOException {
        application.tell("go");
        application.awaitOutput("all ended");
    }

    /** Checks the end, and returns a letter for each step: C for committed, A for aborted. */
    private String outcomes(String failure, Program application) throws Exception {
        Program.await(
                "the end of all branches",
                () -> machines.prepared() == 0
                        && machines.entries(realm).stream()
                                .noneMatch(entry -> entry.isCommitted() || !entry.isFinished()));
        double seconds = (System.nanoTime() - sinceNanos) / 1e9;
        List<List<String>> balances = new ArrayList<>();
        for (String name : StoppingApplication.RESOURCES) {
            balances.add(Machines.column(url(name), "SELECT balance FROM " + realm + name + " ORDER BY id"));
        }
        StringBuilder outcomes = new StringBuilder();
        StringBuilder answers = new StringBuilder();
        for (int i = 0; i < STEPS; i++) {
            String step = StoppingApplication.STEPS.get(i);
            String moved = balances.get(0).get(i) + " " + balances.get(1).get(i) + " "
                    + balances.get(2).get(i);
            assertThat(moved).as(step).isIn("-2 1 1", "0 0 0");
            boolean isCommitted = moved.equals("-2 1 1");
            String prefix = "told " + i + " ";
            String told = application
                    .output()
                    .lines()
                    .filter(line -> line.startsWith(prefix))
                    .findFirst()
                    .orElse(prefix + "-")
                    .substring(prefix.length());
            assertThat(told).as(step).isIn("-", "unknown", isCommitted ? "committed" : "aborted");
            outcomes.append(isCommitted ? 'C' : 'A');
            answers.append(Character.toUpperCase(told.charAt(0)));
        }
        for (SynodTransactions peer : peers) {
            assertThat(peer.metrics().count(XaEvent.HEURISTIC)).isZero();
        }
        System.out.printf(Locale.ROOT, "| %s | `%s` | `%s` | %.0f |%n", failure, outcomes, answers, seconds);
        assertThat(outcomes.substring(DECIDED))
                .as("transfers after their decision")
                .doesNotContain("A");
        return outcomes.toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "spring"})
    void c71_peerFinishesTheWorkOfAKilledManager(String style) throws Exception {
        startPeer();
        Program application = application(style);
        application.close();
        assertThat(outcomes("manager killed, one peer (" + style + ")", application))
                .isEqualTo(BY_DECISION);
    }

    @Test
    void c74_twoPeersRecoverAtOnce() throws Exception {
        startPeer();
        startPeer();
        Program application = application("plain");
        application.close();
        assertThat(outcomes("manager killed, two peers", application)).isEqualTo(BY_DECISION);
    }

    @Test
    void c72_newManagerRecoversAfterEverythingWasKilled() throws Exception {
        Program application = application("plain");
        application.close();
        machines.kill("postgres", "mariadb");
        machines.killEnsemble();
        machines.startAll();
        startPeer();
        assertThat(outcomes("all processes killed, a new manager", application)).isEqualTo(BY_DECISION);
    }

    @Test
    void c68_pausedManagerCannotDecideAfterRecovery() throws Exception {
        pause("plain");
    }

    @Test
    void c100_springAndAgroalSurviveAPause() throws Exception {
        pause("spring");
    }

    private void pause(String style) throws Exception {
        startPeer();
        Program application = application(style);
        application.signal("STOP");
        Program.await("recovery at PostgreSQL", () -> machines.preparedAtPostgres() == 0);
        // Item 75: MariaDB lists the branches of the paused sessions, but answers XAER_NOTA for them.
        assertThat(peers.get(0).recover()).isFalse();
        assertThat(machines.entries(realm))
                .filteredOn(entry -> entry.branches().get(1).state() == BranchState.PENDING)
                .hasSizeGreaterThanOrEqualTo(3);
        application.signal("CONT");
        resume(application);
        assertThat(outcomes("manager paused until a peer took over (" + style + ")", application))
                .isEqualTo(BY_DECISION);
    }

    @ParameterizedTest
    @CsvSource({"postgres, before prepare fees", "mariadb, before prepare ledger"})
    void databaseIsKilled(String database, String lastWithoutVote) throws Exception {
        Program application = application("plain");
        machines.kill(database);
        resume(application);
        machines.startAll();
        assertThat(outcomes(database + " killed", application))
                .startsWith("A".repeat(StoppingApplication.STEPS.indexOf(lastWithoutVote) + 1));
    }

    @Test
    void leaderOfTheEnsembleIsKilled() throws Exception {
        Program application = application("plain");
        machines.ensemble.awaitLeader().kill();
        resume(application);
        outcomes("leader of Synod killed", application);
    }

    @Test
    void ensembleIsGoneBeforeTheDecision() throws Exception {
        Program application = application("plain");
        machines.killEnsemble();
        application.awaitOutput("lost");
        resume(application);
        assertThat(machines.prepared()).isZero();
        machines.startAll();
        assertThat(outcomes("Synod killed before the decision is sent", application))
                .isEqualTo(BY_DECISION);
    }

    @Test
    void c73_outcomeIsUnknownWithoutAQuorum() throws Exception {
        Program application = application("plain");
        machines.ensemble.servers().forEach(ServerProcess::pause);
        try {
            resume(application);
            long unknown = application
                    .output()
                    .lines()
                    .filter(line -> line.startsWith("told") && line.endsWith("unknown"))
                    .count();
            assertThat(machines.prepared()).isEqualTo(3 * unknown).isPositive();
        } finally {
            machines.ensemble.servers().forEach(ServerProcess::resume);
        }
        outcomes("Synod silent after the decision is sent", application);
    }
}
