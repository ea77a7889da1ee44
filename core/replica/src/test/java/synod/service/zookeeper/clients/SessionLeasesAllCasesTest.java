package synod.service.zookeeper.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.Note;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.SessionExpiry;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Paths;

/**
 * Tries every order of the events between one client, its server and the timers of the leaders. The server always has a byte to send.
 * After the last event nothing arrives any more, and the session must outlast the patience of the client.
 */
@Tag("full")
final class SessionLeasesAllCasesTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final int TICK_MILLIS = 2_000;
    private static final int TIMEOUT_MILLIS = 4_500;
    private static final long PATIENCE_MILLIS = TIMEOUT_MILLIS * 2 / 3;
    private static final long LONGEST_WAY_MILLIS = TICK_MILLIS / 4;
    private static final int EVENTS = 7;
    private static final ZooKeeperSettings SETTINGS = ZooKeeperSettings.defaults(TICK_MILLIS);

    private enum Step {
        PING_IS_REPORTED,
        REPORT_ARRIVES,
        REPORT_IS_LOST,
        ANSWER_ARRIVES,
        LEADER_HANDS_OVER,
        TIME_PASSES,
        SERVER_IS_SUSPENDED
    }

    private final ZooKeeperState state = new ZooKeeperState(new Tree(), new Sessions(Bytes.EMPTY), 0, 0);
    private final long session = state.sessions().create(TIMEOUT_MILLIS, 1, 1);
    private int renewedCases;
    private int closedCases;
    private long smallestMarginMillis = Long.MAX_VALUE;

    @Test
    void sessionOutlastsThePatienceOfItsClientInEveryOrder() {
        explore(new ArrayList<>());
        assertThat(renewedCases).as("cases with bytes after the first lease").isGreaterThan(100);
        assertThat(closedCases).as("cases that close the connection").isGreaterThan(100);
        assertThat(smallestMarginMillis)
                .as("some case comes close to the limit")
                .isLessThan(LONGEST_WAY_MILLIS + 150);
    }

    private void explore(List<Step> steps) {
        Run run = new Run();
        if (!steps.stream().allMatch(run::take)) {
            return;
        }
        renewedCases += run.lastByteMillis > PATIENCE_MILLIS ? 1 : 0;
        closedCases += run.connection.gone ? 1 : 0;
        while (run.expiredMillis == 0) {
            run.pass(TICK_MILLIS / 16);
            run.runServer();
        }
        long marginMillis = run.expiredMillis - run.lastByteMillis - PATIENCE_MILLIS;
        smallestMarginMillis = Math.min(smallestMarginMillis, marginMillis);
        assertThat(marginMillis).as(steps::toString).isGreaterThanOrEqualTo(LONGEST_WAY_MILLIS);
        for (int i = 0; steps.size() < EVENTS && i < Step.values().length; i++) {
            steps.add(Step.values()[i]);
            explore(steps);
            steps.remove(steps.size() - 1);
        }
    }

    private final class Run implements ClientPort {
        final ClientState connection;
        long lastByteMillis;
        long expiredMillis;

        @SuppressWarnings("NullAway") // The leases use neither local sessions, nor loans, nor the log.
        private final ServerContext server = new ServerContext(SETTINGS, state, null, null, null, this, 0);

        private final Connections connections = Connections.of(server);
        private final ArrayDeque<SessionReport> reports = new ArrayDeque<>();
        private final ArrayDeque<SessionReport> answers = new ArrayDeque<>();
        private final SessionLeases leases;
        private SessionExpiry leader = newLeader();
        private long millis;
        private long suspendedMillis;

        Run() {
            leases = new SessionLeases(server, connections, leader, released -> {});
            leases.reportTo(SessionReport::onCaughtUp);
            leases.onLeaderReachable();
            leases.reportTo(reports::addLast);
            connection = connections.authentication().begin(1, Paths.of("127.0.0.1"), List.of());
            connection.timeoutMillis = TIMEOUT_MILLIS;
            connections.clients().add(connection);
            connections.clients().bind(connection, session);
            server.leased.bind(connection);
            leases.onJoining(connection, TIMEOUT_MILLIS);
            runServer();
        }

        private SessionExpiry newLeader() {
            SessionExpiry elected = new SessionExpiry(state.sessions(), SETTINGS.tickNanos());
            elected.onElected(millis * MILLISECOND);
            return elected;
        }

        /** Returns false if the step is not possible now. */
        boolean take(Step step) {
            boolean needsReport = step == Step.REPORT_ARRIVES || step == Step.REPORT_IS_LOST;
            if (connection.gone
                    || (needsReport && reports.isEmpty())
                    || (step == Step.ANSWER_ARRIVES && answers.isEmpty())) {
                return false;
            }
            switch (step) {
                case PING_IS_REPORTED -> {
                    connections.touches().onHeard(connection);
                    leases.onTick();
                }
                case REPORT_ARRIVES -> {
                    leader.onTouched(reports.getFirst().sessions(), millis * MILLISECOND);
                    answers.addLast(reports.removeFirst());
                }
                case REPORT_IS_LOST -> reports.removeFirst();
                case ANSWER_ARRIVES -> {
                    answers.getFirst().onConfirmed();
                    answers.removeFirst().onCaughtUp();
                }
                case LEADER_HANDS_OVER -> {
                    SessionExpiry next = newLeader();
                    leader.eachSilent(next::continueSilence);
                    leader = next;
                    leases.onLeaderReachable();
                }
                case TIME_PASSES -> pass(1_900);
                case SERVER_IS_SUSPENDED -> {
                    pass(1_900);
                    suspendedMillis += 1_900;
                }
            }
            runServer();
            return true;
        }

        void pass(long passedMillis) {
            millis += passedMillis;
            leader.onTick(
                    millis * MILLISECOND,
                    true,
                    (id, attachment, silent) -> expiredMillis = expiredMillis == 0 ? millis : expiredMillis);
        }

        void runServer() {
            server.now = (millis - suspendedMillis) * MILLISECOND;
            server.wallMillis = millis;
            leases.advance();
            if (!connection.gone) {
                server.held.reply(connection.id, new byte[1], 0, 1);
            }
            leases.endOfBatch();
        }

        /** Only after a suspension does the server count on a client that has given up. Otherwise even an endless wait is safe. */
        @Override
        public void reply(long id, byte[] buffer, int offset, int length) {
            if (suspendedMillis == 0 || millis - lastByteMillis <= PATIENCE_MILLIS) {
                lastByteMillis = millis;
            }
        }

        @Override
        public void close(long id, CloseReason reason) {
            // A close may never arrive.
        }

        @Override
        public void logIn(long id, Bytes token) {
            throw new AssertionError("no client logs in");
        }

        @Override
        public void setReading(long id, boolean on) {}

        @Override
        public void note(Note note) {}
    }
}
