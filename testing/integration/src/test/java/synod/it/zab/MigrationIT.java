package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.feature.migration.SavedState;
import synod.it.Commands;
import synod.it.cluster.Clients;
import synod.it.cluster.Logins;
import synod.it.thirdparty.SteadyWriters;
import synod.kernel.Bytes;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.session.Sessions;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/**
 * Moves an ensemble of Apache ZooKeeper to Synod and back with {@code bin/synod migrate}, while clients write. The test prints
 * the output of the commands and the gaps of each client. {@code -Dsynod.it.znodes} sets the size of the tree, and
 * {@code -Dsynod.it.switches} the number of switches in each direction.
 */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
@ExtendWith(ClusterLogs.class)
class MigrationIT {
    private static final int ZNODES = Integer.getInteger("synod.it.znodes", 1_000);
    private static final int SWITCHES = Integer.getInteger("synod.it.switches", 1);
    private static final int CHILDREN = 500;
    private static final String REQUEST = "please replace ";

    private final long began = System.nanoTime();
    private final Cluster cluster = Cluster.prepare(
            new Shape(Product.APACHE, 3), List.of(MigrationSteps.LONG_SESSIONS, "minSessionTimeout=4000"));
    private final MigrationSteps steps = new MigrationSteps(cluster);
    private final ServerProcess first = cluster.servers().get(0);
    private final Commands commands = new Commands(first.folder().resolve(".."), cluster.connectString());

    @Test
    void thereAndBackWithoutALostWriteOrSession() throws Exception {
        cluster.startAndWait();
        fill();
        List<ZooKeeper> idle = new ArrayList<>();
        try (SteadyWriters writers = new SteadyWriters(cluster)) {
            openSessions(idle);
            replaceAll(writers, "--config=" + MigrationSteps.fileOf(first));
            for (int i = 0; i < SWITCHES; i++) {
                switchTo("paxos", writers);
                if (i == 0) {
                    assertSameDigests();
                    openSessions(idle);
                    assertThat(idle).filteredOn(MigrationIT::hasPublicPassword).hasSize(3);
                }
                switchTo("zab", writers);
            }
            replaceAll(writers, "--back");

            writers.audit();
            for (ZooKeeper client : idle) {
                assertThat(Clients.reconnected(client).exists("/idle" + client.getSessionId(), false))
                        .isNotNull();
            }
        } finally {
            for (ZooKeeper client : idle) {
                client.close();
            }
        }
    }

    /** The command asks each server whether it offers SASL. A server that requires a login does not let a stranger end that session. */
    @Test
    void theSessionsOfTheCommandItselfDoNotStopAMoveWithRequiredLogins() throws Exception {
        for (ServerProcess server : cluster.servers()) {
            server.addJavaOptions(Logins.serverOptions());
            server.addJavaOptions(List.of("-Dzookeeper.sessionRequireClientSASLAuth=true"));
        }
        cluster.startAndWait();
        Process command = new Commands(first.folder().resolve(".."), cluster.connectString(), Logins.serverOptions())
                .start(
                        "migrate",
                        "replace",
                        "--auth=sasl:bob:bobs-secret",
                        "--config=" + MigrationSteps.fileOf(first),
                        "--wait=120",
                        "--watch=12",
                        "--exec=echo " + REQUEST + "$SYNOD_ID");
        try (BufferedReader lines = command.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(REQUEST)) {
                    replace(cluster.servers().get(Integer.parseInt(line.substring(REQUEST.length())) - 1));
                }
            }
            assertThat(command.waitFor())
                    .as(Files.readString(first.folder().resolve("../err")))
                    .isZero();
        } finally {
            command.destroyForcibly();
        }
    }

    @Test
    void sessionsWithRandomPasswordsSurviveTheWayBack() throws Exception {
        startSynod("localSessionsEnabled=true", "localSessionsUpgradingEnabled=true");
        steps.switchTo("paxos");
        try (ZooKeeper client = Clients.connect(cluster.connectString(), 60_000, event -> {})) {
            client.create("/owned", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            assertThat(hasPublicPassword(client)).isFalse();
            steps.awaitReady();

            Commands.Outcome back = admin("switch", "--to=zab");

            assertThat(back.code()).as(back.err()).isZero();
            assertThat(back.out()).contains("the sessions with random passwords (1)");
            assertThat(hasPublicPassword(client)).isTrue();
            assertThat(Clients.reconnected(client).setData("/owned", null, 0).getEphemeralOwner())
                    .isEqualTo(client.getSessionId());
        }
    }

    @Test
    void wayBackNeedsOnlyTheServersThatRemain() throws Exception {
        startSynod("reconfigEnabled=true", "skipACL=yes");
        steps.switchTo("paxos");
        try (ZooKeeperAdmin client = new ZooKeeperAdmin(first.address(), 60_000, event -> {})) {
            await().ignoreExceptionsInstanceOf(KeeperException.class)
                    .until(() -> client.reconfigure(null, "3", null, -1, null), Objects::nonNull);
        }
        String remaining = steps.adminAddresses().replaceFirst(",[^,]*$", "");
        await().until(() -> adminAt(remaining, "switch", "--to=zab").err().contains("If it was removed, stop it"));
        cluster.servers().get(2).kill();

        Commands.Outcome back = adminAt(remaining, "switch", "--to=zab");

        assertThat(back.code()).as(back.err()).isZero();
    }

    @Test
    void finishEndsTheWayBack() throws Exception {
        startSynod();
        assertThat(admin("finish").err()).contains("run synod migrate switch first");
        steps.switchTo("paxos");
        try (ZooKeeper early = Clients.connect(first.address(), 60_000, event -> {})) {
            assertThat(steps.findings(first)).contains("unfinished-migration");
            assertThat(admin("finish").err()).contains("add --apply");
            assertThat(admin("finish", "--apply").code()).isZero();

            assertThat(admin("switch", "--to=zab").err()).contains("the migration is finished");
            try (ZooKeeper late = Clients.connect(first.address(), 60_000, event -> {})) {
                assertThat(hasPublicPassword(early)).isFalse();
                assertThat(hasPublicPassword(late)).isFalse();
                assertThat(steps.findings(cluster.servers().get(1)))
                        .contains("\"access\"")
                        .doesNotContain("unfinished-migration");
                steps.ask(first, "snapshot?streaming=false");
                first.stop();
                assertThat(MigrationSteps.export(first).err()).contains("this server uses Multi-Paxos");
                MigrationSteps.configure(first, "admin.enableServer=false");
                first.start();
                Clients.reconnected(early).create("/early", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
                Clients.reconnected(late).create("/late", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            }
        }
    }

    @Test
    void clientsReadUntilTheNextProtocolServes() throws Exception {
        // A server waits for the next protocol for half of the shortest session timeout.
        startSynod("minSessionTimeout=60000");
        ServerProcess leader = steps.awaitReady();
        CountDownLatch disconnected = new CountDownLatch(1);
        try (ZooKeeper client = Clients.connect(leader.address(), 60_000, event -> {
            if (event.getState() == KeeperState.Disconnected) {
                disconnected.countDown();
            }
        })) {
            steps.ask(leader, "migration_switch?to=paxos");
            try {
                long end = System.nanoTime() + Cluster.MAX_WAIT.toNanos();
                while (disconnected.getCount() > 0 && System.nanoTime() < end) {
                    assertThat(client.exists("/", false)).isNotNull();
                }
            } catch (KeeperException.ConnectionLossException e) {
                // The end of the connection has met a read.
            }

            assertThat(disconnected.await(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(steps.ask(leader, "migration")).contains("\"protocol\":\"paxos", "\"is_serving\":true");
        }
    }

    private void startSynod(String... settings) throws IOException {
        for (ServerProcess server : cluster.servers()) {
            steps.toSynod(server, settings);
        }
        cluster.awaitServing();
    }

    private static boolean hasPublicPassword(ZooKeeper client) {
        return Stream.of(Sessions.ZOOKEEPER_SECRET, ZooKeeperSettings.DEFAULT_SESSION_SECRET)
                .anyMatch(secret ->
                        new Sessions(secret).isPassword(client.getSessionId(), Bytes.wrap(client.getSessionPasswd())));
    }

    private void fill() throws Exception {
        try (ZooKeeper client = Clients.connect(cluster.connectString())) {
            for (int parent = 0; parent < ZNODES / CHILDREN; parent++) {
                List<Op> creates = new ArrayList<>(
                        List.of(Op.create("/p" + parent, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
                for (int i = 1; i < CHILDREN; i++) {
                    creates.add(Op.create(
                            "/p" + parent + "/" + i, new byte[100], Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT));
                }
                client.multi(creates);
            }
        }
    }

    /** Opens a session at each server, and moves it to the next one. */
    private void openSessions(List<ZooKeeper> sessions) throws Exception {
        for (ServerProcess server : cluster.servers()) {
            ZooKeeper client = Clients.connect(server.address(), 60_000, event -> {});
            sessions.add(client);
            client.create("/idle" + client.getSessionId(), null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            client.updateServerList(cluster.servers().get(server.id() % 3).address());
        }
    }

    private void replaceAll(SteadyWriters writers, String option) throws Exception {
        Process command = commands.start(
                "migrate", "replace", option, "--wait=120", "--watch=0", "--exec=echo " + REQUEST + "$SYNOD_ID");
        try (BufferedReader lines = command.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(REQUEST)) {
                    replace(cluster.servers().get(Integer.parseInt(line.substring(REQUEST.length())) - 1));
                    log("longest gaps in ms: " + writers.awaitWrites());
                } else {
                    log(line);
                }
            }
            assertThat(command.waitFor()).isZero();
        } finally {
            command.destroyForcibly();
        }
        assertThat(cluster.servers())
                .extracting(ServerProcess::product)
                .containsOnly(option.equals("--back") ? Product.APACHE : Product.ZAB);
    }

    private void replace(ServerProcess server) throws Exception {
        if (server.product() == Product.APACHE) {
            steps.toSynod(server);
        } else {
            steps.toApache(server);
        }
        cluster.awaitServing();
    }

    private void switchTo(String protocol, SteadyWriters writers) throws Exception {
        steps.awaitReady();
        writers.awaitWrites();
        Commands.Outcome outcome = admin("switch", "--to=" + protocol);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        log(outcome.out().strip());
        log("longest gaps in ms at the switch to " + protocol + ": " + writers.awaitWrites());
    }

    /** The servers have come to their states in different ways. The log compares digests, so they must be equal now. */
    private void assertSameDigests() throws Exception {
        Set<Long> digests = new HashSet<>();
        for (ServerProcess server : cluster.servers()) {
            try (Stream<Path> files = Files.list(server.folder().resolve("data/synod/snapshots"))) {
                Path oldest = files.filter(file -> file.toString().contains("/snapshot-0000000000000001-"))
                        .findFirst()
                        .orElseThrow();
                digests.add(SavedState.read(oldest, null).state().tree().digest());
            }
        }
        assertThat(digests).hasSize(1);
    }

    private Commands.Outcome admin(String... words) throws Exception {
        return adminAt(steps.adminAddresses(), words);
    }

    private Commands.Outcome adminAt(String addresses, String... words) throws Exception {
        Path login = Files.writeString(first.folder().resolve("auth"), "digest:super:test");
        List<String> all = new ArrayList<>(List.of("migrate", "--admin=" + addresses, "--auth-file=" + login));
        all.addAll(1, List.of(words));
        return commands.run("", all.toArray(String[]::new));
    }

    private void log(String line) {
        System.out.printf(Locale.ROOT, "%6.1f s  %s%n", (System.nanoTime() - began) / 1e9, line);
    }
}
