package synod.server.loop.notes;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import synod.kernel.LogLine;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.multipaxos.ConsensusNote.StepDownReason;
import synod.paxos.Ballot;
import synod.replica.ReplicaNote;
import synod.replica.Status;
import synod.replica.log.LogNote;
import synod.replica.serving.Obstacle;
import synod.replica.serving.ServingReport;
import synod.replica.serving.ServingState;
import synod.server.process.StallHistory;
import synod.service.flow.AdmissionNote;
import synod.service.zookeeper.ClientNote;

final class OperatorLogTest {
    private static final NodeId ONE = NodeId.of(1);
    private static final NodeId TWO = NodeId.of(2);
    private static final NodeId THREE = NodeId.of(3);
    private static final Ballot FIRST = new Ballot(1, 1);
    private static final Ballot SECOND = new Ballot(2, 2);
    private static final long MILLI = 1_000_000;
    private static final long SECOND_NANOS = 1_000 * MILLI;

    private final ListAppender<ILoggingEvent> events = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("synod");
    private List<NodeId> disconnected = List.of();
    private final OperatorLog log = new OperatorLog(THREE, false, () -> disconnected, () -> false);

    @BeforeEach
    void listen() {
        events.start();
        logger.setLevel(Level.INFO);
        logger.setAdditive(false);
        logger.addAppender(events);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(events);
        logger.setAdditive(true);
        logger.setLevel(null);
    }

    @Test
    void sessionWhoseClientReturnsInTimeIsNotLoggedAsExpired() {
        SessionHistory history = new SessionHistory(new StallHistory());
        history.onNote(new ClientNote.SessionSilent(7, 4_000, 4_100, false, false), SECOND_NANOS, 0, 0);
        history.onNote(new ClientNote.SessionSilent(8, 4_000, 4_200, false, false), SECOND_NANOS, 0, 0);
        history.onNote(new ClientNote.SessionExpired(8, 0), 2 * SECOND_NANOS, 0, 0);
        assertThat(lines())
                .singleElement()
                .asString()
                .contains("session 0x8 expired: no message from the client for 4200 ms");
    }

    @Test
    void manyExpiredSessionsDoNotFillTheLog() {
        SessionHistory history = new SessionHistory(new StallHistory());
        for (int session = 1; session <= 1_000; session++) {
            history.onNote(new ClientNote.SessionSilent(session, 4_000, 4_100), SECOND_NANOS, 0, 0);
        }
        assertThat(lines()).hasSize(65).last().asString().contains("more sessions expire than the log lists");
        assertThat(history.of(1_000)).hasSize(1);
        history.onNote(new ClientNote.SessionSilent(0xabc, 4_000, 4_100), 11 * SECOND_NANOS, 0, 0);
        assertThat(lines()).singleElement().asString().contains("session 0xabc expired");
    }

    @Test
    void logsNoteThatItDoesNotKnow() {
        record Plain(int count) implements Note {}
        record Worded(String name) implements Note {
            @Override
            public LogLine logLine() {
                return LogLine.warn("lost {} after {} s", name, 3);
            }
        }
        log.onNote(new Plain(2), 0);
        log.onNote(new Worded("{}"), 0);
        assertThat(lines()).containsExactly("INFO Plain[count=2]", "WARN lost {} after 3 s");
    }

    @Test
    void limitsLinesPerSubjectAndCountsTheOmittedOnes() {
        record Refused(String client) implements Note {
            @Override
            public LogLine logLine() {
                return LogLine.warn("refused {}", client).limitedBy(new LogLine.Limit(client, 60, true));
            }
        }
        for (int second = 0; second <= 60; second += 20) {
            log.onNote(new Refused("a"), second * SECOND_NANOS);
        }
        log.onNote(new Refused("b"), 60 * SECOND_NANOS);
        assertThat(lines())
                .containsExactly("WARN refused a", "WARN refused a (2 similar lines omitted)", "WARN refused b");
    }

    @Test
    void linesAboutManyClientsDoNotDisplaceOthers() {
        for (int client = 0; client < 1_000; client++) {
            log.onNote(new AdmissionNote.ClientClosed(client, "digest:user" + client + ":secret", 1), 0);
        }
        assertThat(lines()).hasSize(64).noneMatch(line -> line.contains("secret"));
        log.onNote(new ConsensusNote.Recovering(0), 0);
        assertThat(lines()).singleElement().asString().startsWith("WARN this server does not vote yet");
    }

    private List<String> lines() {
        List<String> lines = events.list.stream()
                .map(event -> event.getLevel() + " " + event.getFormattedMessage())
                .toList();
        events.list.clear();
        return lines;
    }

    private void follow(NodeId leader, Ballot ballot, long now) {
        log.onNote(new ConsensusNote.LeaderChanged(leader, ballot), now);
        log.onNote(new ConsensusNote.QuorumRegained(), now);
    }

    private void loseLeader(long now) {
        log.onNote(new ConsensusNote.QuorumLost(), now);
        log.onNote(new ConsensusNote.LeaderChanged(null, FIRST), now);
    }

    private static Status status(long ensembleId, @Nullable NodeId leader) {
        return status(ensembleId, leader, ServingReport.FIRST);
    }

    private static Status status(long ensembleId, @Nullable NodeId leader, ServingReport report) {
        return new Status(
                Status.Role.LOOKING,
                leader,
                1,
                report,
                true,
                3,
                ensembleId,
                900,
                400,
                0,
                5,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                false);
    }

    @Test
    void logsChangeOfLeaderAsInfo() {
        follow(ONE, FIRST, 0);
        log.onNote(new ReplicaNote.Serving(ONE), 0);
        loseLeader(10 * SECOND_NANOS);
        follow(TWO, SECOND, 10 * SECOND_NANOS + 400 * MILLI);
        assertThat(lines())
                .containsExactly(
                        "INFO following server 1 under ballot " + FIRST,
                        "INFO lost the leader, server 1: electing another",
                        "INFO following server 2 under ballot " + SECOND + ", 0.4 s after the loss of the last leader");
    }

    @Test
    void logsOutageWithNextStepAndLength() {
        follow(ONE, FIRST, 0);
        log.onNote(new ReplicaNote.Serving(ONE), 0);
        lines();
        disconnected = List.of(ONE, TWO);
        loseLeader(SECOND_NANOS);
        log.onNote(new ReplicaNote.NotServing(3 * SECOND_NANOS), 4 * SECOND_NANOS);
        // The log repeats the warning only once a minute.
        for (int second = 5; second <= 70; second += 5) {
            log.remind(status(7, null), OperatorLog.Wait.ALL_VOTERS, second * SECOND_NANOS);
        }
        follow(TWO, SECOND, 80 * SECOND_NANOS);
        log.onNote(new ReplicaNote.Serving(TWO), 81 * SECOND_NANOS);
        assertThat(lines())
                .containsExactly(
                        "INFO lost the leader, server 1: electing another",
                        "WARN no leader for 3.0 s: clients cannot write, and are disconnected before their sessions end. Servers 1, 2 are not"
                                + " connected: start them, or check the network",
                        "WARN still no leader after 64.0 s. Servers 1, 2 are not connected: start them, or check the"
                                + " network",
                        "INFO following server 2 under ballot " + SECOND + ", 79.0 s after the loss of the last leader",
                        "INFO outage over after 80.0 s: serving clients again, server 2 leads");
    }

    @Test
    void outageThatBeginsWithTheLossOfTheLeaderHasNoDuration() {
        log.onNote(new ReplicaNote.Serving(ONE), 0);
        lines();
        log.onNote(new ReplicaNote.NotServing(0), SECOND_NANOS);
        log.onNote(new ReplicaNote.Serving(TWO), 2 * SECOND_NANOS);
        disconnected = List.of(TWO);
        log.onNote(new ReplicaNote.NotServing(SECOND_NANOS / 100), 3 * SECOND_NANOS);
        assertThat(lines())
                .containsExactly(
                        "WARN no leader: clients are disconnected until one is elected",
                        "INFO outage over after 1.0 s: serving clients again, server 2 leads",
                        "WARN no leader: clients are disconnected until one is elected. Server 2 is not connected:"
                                + " start it, or check the network");
    }

    @Test
    void logsOnceThatLeaderReceivesNothing() {
        follow(ONE, FIRST, 0);
        log.onNote(new ReplicaNote.Serving(ONE), 0);
        lines();
        log.onNote(new ReplicaNote.NotHeard(ONE, SECOND_NANOS), 3 * SECOND_NANOS);
        log.onNote(new ReplicaNote.NotHeard(ONE, SECOND_NANOS), 5 * SECOND_NANOS);
        log.onNote(new ReplicaNote.Serving(ONE), 6 * SECOND_NANOS);
        assertThat(lines())
                .containsExactly(
                        "WARN server 1 leads but has received nothing from this server for 1.0 s: clients are disconnected"
                                + " before their sessions end,"
                                + " and this server makes a new connection. Check the network between the two",
                        "INFO outage over after 4.0 s: serving clients again, server 1 leads");
    }

    @Test
    void logsOutageOfFormerLeader() {
        log.onNote(new ConsensusNote.LeaderChanged(THREE, FIRST), 0);
        log.onNote(new ConsensusNote.Elected(FIRST, 1), 0);
        log.onNote(new ConsensusNote.SteppedDown(FIRST, StepDownReason.QUORUM_LOST), SECOND_NANOS);
        loseLeader(SECOND_NANOS);
        log.onNote(new ReplicaNote.NotServing(3 * SECOND_NANOS), 4 * SECOND_NANOS);
        assertThat(lines())
                .containsExactly(
                        "INFO elected as leader under ballot " + FIRST,
                        "INFO lost leadership: no quorum of voters responds",
                        "WARN no leader for 3.0 s: clients cannot write, and are disconnected before their sessions end. The connections to all voters"
                                + " are open, but may carry nothing: check the network and their logs");
    }

    @Test
    void logsWhyStartTakesLong() {
        disconnected = List.of(TWO);
        log.remind(status(0, null), OperatorLog.Wait.ALL_VOTERS, 5 * SECOND_NANOS);
        log.remind(status(0, null), OperatorLog.Wait.ALL_VOTERS, 10 * SECOND_NANOS);
        log.remind(status(7, null), OperatorLog.Wait.ALL_VOTERS, 65 * SECOND_NANOS);
        log.remind(status(7, ONE), OperatorLog.Wait.ALL_VOTERS, 125 * SECOND_NANOS);
        assertThat(lines())
                .containsExactly(
                        "INFO not serving clients yet: a new ensemble starts when all its voters are connected. Server 2"
                                + " is not connected: start it, or check the network. With synod.members.policy=zookeeper, a quorum is enough",
                        "WARN no leader since the start of this server: clients cannot write. Server 2 is not connected:"
                                + " start it, or check the network",
                        "INFO not serving clients yet: catching up with server 1, at slot 400");
    }

    @Test
    void serverUnderRepairIsNotSaidToCatchUp() {
        ServingReport report = ServingReport.FIRST.become(new ServingState.Closed(Obstacle.REPAIR));
        log.remind(status(7, ONE, report), OperatorLog.Wait.ALL_VOTERS, 5 * SECOND_NANOS);
        assertThat(lines()).containsExactly("INFO not serving clients yet: this server repairs its data");
    }

    @Test
    void anElectedServerDoesNotCatchUpWithItself() {
        log.remind(status(7, THREE), OperatorLog.Wait.ALL_VOTERS, 5 * SECOND_NANOS);
        assertThat(lines())
                .containsExactly(
                        "INFO not serving clients yet: this server is elected, and waits for a quorum to follow it");
    }

    @Test
    void promisesNoNewEnsembleAfterASwitch() {
        disconnected = List.of(TWO);
        log.remind(status(0, null), OperatorLog.Wait.SWITCHED_ENSEMBLE, 5 * SECOND_NANOS);
        assertThat(lines())
                .containsExactly(
                        "INFO not serving clients yet: the ensemble has switched its protocol without this server, which must copy the"
                                + " data from it. Server 2 is not connected: start it, or check the network");
    }

    @Test
    void logsTheFirstFeatureLevelOnlyAtTheFirstStart() {
        log.onNote(new LogNote.LevelRaised(0, 5), 0);
        assertThat(lines()).containsExactly("INFO the ensemble begins with feature level 5");
        log.onNote(new ReplicaNote.Restored(0, 80, 0, 0, 0), 0);
        log.onNote(new LogNote.LevelRaised(0, 5), 0);
        assertThat(lines()).singleElement().asString().contains("to replay");
    }

    @Test
    void logsThatServerDoesNotVoteYet() {
        log.onNote(new ConsensusNote.Recovering(0), 0);
        log.onNote(new ReplicaNote.Serving(ONE), 0);
        log.onNote(new ConsensusNote.Recovered(1, 7), 0);
        log.onNote(new ReplicaNote.Serving(ONE), 0);
        assertThat(lines())
                .containsExactly(
                        "WARN this server does not vote yet, because its disk is new or may lack recent writes. It first catches"
                                + " up with the other voters, so keep them running. If this does not end, see synod status",
                        "INFO serving clients, server 1 leads; this server does not vote yet",
                        "INFO this server votes again: it has caught up with the other voters, at slot 7",
                        "INFO serving clients, server 1 leads");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0    | 0    | 0  | 0 | no data on disk yet
            0    | 80   | 0  | 0 | no snapshot yet; the journal has 80 slots to replay
            1200 | 1200 | 31 | 5 | loaded the snapshot of slot 1200 (5 znodes, 2 sessions, zxid 0x1f); the journal has no newer slots
            1200 | 1280 | 31 | 5 | loaded the snapshot of slot 1200 (5 znodes, 2 sessions, zxid 0x1f); the journal has 80 newer slots to replay
            """)
    void logsRestoredData(long snapshotSlot, long journalSlot, long zxid, int znodes, String line) {
        log.onNote(new ReplicaNote.Restored(snapshotSlot, journalSlot, zxid, znodes, 2), 0);
        assertThat(lines()).containsExactly("INFO " + line);
    }
}
