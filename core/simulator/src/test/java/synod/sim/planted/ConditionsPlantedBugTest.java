package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/** Gives each timer a value that fits only fast links and disks. The simulation of lasting conditions must then fail. */
@Tag("full")
final class ConditionsPlantedBugTest {
    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                        "a slow disk counts as stalled",
                        "elections, instead of at most",
                        "multipaxos.Leader",
                        "detector.silenceNanos() + 2 * detector.roundNanos()",
                        "settings.electionTimeoutNanos()"),
                PlantedBug.of(
                        "the duties of the leader need a lease",
                        "the end of a dead session",
                        "Heartbeats",
                        "now - confirmedAt < settings.usableLeaseNanos() + peers.quorumRoundTripNanos()",
                        "now - confirmedSentAt < settings.usableLeaseNanos()"),
                PlantedBug.of(
                        "a distant voter counts as silent",
                        "a transfer",
                        "multipaxos.Progress",
                        "settings.electionTimeoutNanos() + roundTripNanos()",
                        "settings.electionTimeoutNanos()"),
                PlantedBug.of(
                        "a held follower sends its clients away early",
                        "disconnects the client",
                        "LeaseTimes",
                        "* 5 / 12",
                        "/ 5"),
                PlantedBug.of(
                        "only a leader ends sessions",
                        "a dead session has outlived",
                        "PaxosReplica",
                        "endAbandonedSessions(log.liveness(now).isLeaderWorking())",
                        "endAbandonedSessions(false)"),
                PlantedBug.of(
                        "a server ends a session that has moved",
                        "after the last answer to its client",
                        "AbandonedSessions",
                        "        timers.remove(session);\n",
                        "        if (!sessions.contains(session)) timers.remove(session);\n"),
                PlantedBug.of(
                        "a reconnect waits for its attachment",
                        "an answer to a reconnect",
                        "EarlyAnswers",
                        "recent.addLast(reconnect);",
                        ""),
                PlantedBug.of(
                        "a leader renews a session whose expiry it has submitted",
                        "after the last answer to its client",
                        "ZooKeeperClients",
                        "lifetimes.expiry().renewUnlessEnding(session, attachment, server.now)",
                        "server.isLeading"),
                PlantedBug.of(
                        "a reconnect is answered although the last server may end the session",
                        "after the last answer to its client",
                        "EarlyAnswers",
                        "&& !sessions.isSilent(session)",
                        ""));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("conditions", bug);
    }
}
