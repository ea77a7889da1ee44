package synod.sim.planted;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import synod.check.Guarantee;
import synod.sim.host.FrameOrder;
import synod.testkit.planted.BugListsTestCase.BugList;
import synod.testkit.planted.PlantedBug;

/** Bugs that break the page of guarantees. Only the histories of clients may show them. */
@Tag("full")
final class GuaranteePlantedBugTest {
    private static final String NO_ANSWER =
            "next.token = barriers.askOnce(sessions, report.mayWait(), slot -> onAnswer(next, slot));";
    private static final PlantedBug UNCONFIRMED = bug(
            "a report counts without an answer",
            Guarantee.CONNECTED_HOLDER,
            "SessionReports",
            NO_ANSWER,
            NO_ANSWER + " onAnswer(next, 0);");

    private static PlantedBug bug(String name, Guarantee broken, String file, String right, String wrong) {
        return PlantedBug.of(name, broken.text(), file, right, wrong);
    }

    static Stream<BugList> lists() {
        return Stream.of(
                new BugList("flappingFollower", List.of(UNCONFIRMED, lateAttachment())),
                new BugList("pausingFollower", List.of(UNCONFIRMED)),
                new BugList("longElections", List.of(UNCONFIRMED, lateNotice())),
                new BugList("thinLink", ofThinLinks()),
                new BugList("cutFollower", ofLeases()),
                new BugList(
                        "suspendedFollower",
                        List.of(bug(
                                "a suspension does not count for the leases",
                                Guarantee.CONNECTED_HOLDER,
                                "SuspendAwareClock",
                                "nanos = now + missedNanos;",
                                "nanos = now;"))),
                new BugList(
                        "suspendedLeader",
                        List.of(bug(
                                "a sync relies on the lease of the leader",
                                Guarantee.FRESH_SYNC,
                                "PaxosLog",
                                "isLeaseEnough && confirmation == Confirmation.LEASE",
                                "true"))),
                new BugList(
                        "cutLeader",
                        List.of(bug(
                                "a read is answered on an expired lease",
                                Guarantee.FRESH_SYNC,
                                "Heartbeats",
                                "now - confirmedSentAt < sent.usableLeaseNanos(confirmedRound)",
                                "true"))),
                new BugList(
                        "pausingBridge",
                        List.of(bug(
                                        "a follower counts the leader's lease from the start of its turn",
                                        Guarantee.FRESH_SYNC,
                                        "Turns",
                                        "if (isOpen) {\n            advance();",
                                        "if (isOpen) {")
                                .and("PaxosLog", "isLeaseEnough && confirmation == Confirmation.LEASE", "true"))),
                new BugList("localSessions", ofLocalSessions()),
                new BugList("zabGuarantees", ofZab()),
                new BugList("pausingMaster", ofLocks()));
    }

    private static PlantedBug lateAttachment() {
        return bug(
                "an old attachment closes the good connection",
                Guarantee.HEALTHY_CONNECTION,
                "ZooKeeperCommands",
                "sessions.attachment(session) != knownAttachment",
                "false");
    }

    private static PlantedBug lateNotice() {
        return bug(
                "a server that is cut off keeps its clients",
                Guarantee.EARLY_NOTICE,
                "SessionReports",
                NO_ANSWER,
                NO_ANSWER + " onAnswer(next, 0);");
    }

    private static List<PlantedBug> ofLeases() {
        return List.of(
                bug(
                        "bytes need no lease",
                        Guarantee.CONNECTED_HOLDER,
                        "LeasedPort",
                        "return connection.isReadOnly",
                        "return true"),
                bug(
                        "a backlog needs no lease",
                        Guarantee.CONNECTED_HOLDER,
                        "LeasedPort",
                        "if (admitsReply(connection))",
                        "if (true)"),
                bug(
                        "a lease covers the whole timeout",
                        Guarantee.CONNECTED_HOLDER,
                        "SessionLeases",
                        "Math.min(times.sendingNanos(",
                        "Math.min(times.leaseNanos("),
                bug(
                        "each event renews a session",
                        Guarantee.DEAD_SESSION_ENDS,
                        "SessionLeases",
                        "connection.pings.isOverdue(server.now)",
                        "false"),
                PlantedBug.of(
                        "a waiting client gets a reply to no ping",
                        FrameOrder.RULE,
                        "ClientControl",
                        "touches.onWaiting(connection);",
                        "synod.wire.zookeeper.ReplyEncoder.done(replies.to(connection), -2, 0);"));
    }

    private static List<PlantedBug> ofThinLinks() {
        return List.of(
                UNCONFIRMED,
                bug(
                        "a server takes its state for recent",
                        Guarantee.BOUNDED_AGE,
                        "SessionReports",
                        NO_ANSWER,
                        NO_ANSWER + " onAnswer(next, 0);"),
                bug(
                                "a server that lags keeps a dead client by its own renewals",
                                Guarantee.DEAD_SESSION_ENDS,
                                "SessionTouches",
                                "server.now - connection.heardAt > connection.timeoutMillis * MILLISECOND",
                                "false")
                        .and("SessionReports", NO_ANSWER, NO_ANSWER + " onAnswer(next, 0);"));
    }

    private static List<PlantedBug> ofLocalSessions() {
        return List.of(
                bug(
                        "a local session returns before its lost write",
                        Guarantee.NO_LATE_WRITE,
                        "SessionHandshake",
                        "log.pendingBytes() > 0",
                        "false"),
                bug(
                                "the write of a refused local session lands",
                                Guarantee.NO_LATE_WRITE,
                                "ClientOperation",
                                "if (isLate)",
                                "if (false)")
                        .and("LocalWrites", "return connection.gone;", "return false;"));
    }

    private static List<PlantedBug> ofZab() {
        return List.of(
                bug(
                        "a session returns before its lost write",
                        Guarantee.NO_LATE_WRITE,
                        "Leadership",
                        "syncs.getFirst().zxid <= applied",
                        "true"),
                bug(
                                "a leader asks no quorum",
                                Guarantee.CONNECTED_HOLDER,
                                "PingRounds",
                                "answered.getOrDefault(server, 0L) >= round",
                                "true")
                        .inScript("electionBesideACutOffLeader"));
    }

    private static List<PlantedBug> ofLocks() {
        return List.of(
                bug(
                                "all inputs of a turn have the time of its start",
                                Guarantee.ONE_HOLDER,
                                "Turns",
                                "if (isOpen) {\n            advance();",
                                "if (isOpen) {")
                        .and("LockMaster", "stalledNanos >= SCAN_NANOS", "false"),
                bug(
                        "each stall of the master restarts all leases",
                        Guarantee.DEAD_SESSION_ENDS,
                        "SessionLease",
                        "Math.min(expiryNanos() + stalledNanos, now + nanos)",
                        "now + nanos"));
    }

    static Stream<Arguments> bugs() {
        return lists().flatMap(list -> list.bugs().stream().map(bug -> Arguments.of(list.simulation(), bug)));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("bugs")
    void isFound(String simulation, PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound(simulation, bug);
    }
}
