package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/** Removes one rule of log matching at a time. The simulation of rollbacks must then fail. */
@Tag("full")
final class RollbackPlantedBugTest {
    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                                "a leader that wakes up serves although a member has another history",
                                "fork",
                                "paxos.ServingMonitor",
                                "now < doubtsQuorumUntil &&",
                                "false &&")
                        .inScript("leaderWakesAfterARestore"),
                PlantedBug.of(
                                "a leader that wakes up forgets another history when the connection ends",
                                "fork",
                                "paxos.ServingMonitor",
                                "matching.hasMetDivergedMember(now)",
                                "!matching.divergedMembers(now).isEmpty()")
                        .and("paxos.ServingMonitor", "history != History.OVERTAKEN && mayBeAbandoned(now)", "false")
                        .inScript("leaderWakesAfterARestore"),
                PlantedBug.of(
                                "a server stays open although the others have left its history",
                                "fork",
                                "serving.ServingRules",
                                "facts.history() == History.OVERTAKEN ?",
                                "false ?")
                        .inScript("leaderWakesAfterARestore"),
                PlantedBug.of(
                        "a server adopts a lineage that contradicts its log",
                        "fork:",
                        "LogMatching",
                        "isNewer && store.contradicts(theirs);",
                        "false;"),
                PlantedBug.of(
                        "accepted values of an abandoned branch stay",
                        "ML10",
                        "LineageStore",
                        "SlotRange.append(superseded, slot);",
                        "commands = 0;"),
                PlantedBug.of(
                                "a restored disk repeats its ballots",
                                "fork:",
                                "LogMatching",
                                "TickRandom.mixed(coin)",
                                "0")
                        .inScript("sameElectionAfterARestore"),
                PlantedBug.of(
                        "a server yields without a quorum",
                        "have no working quorum",
                        "LogMatching",
                        "isWorking(now) || !canReplaceThisReplica(mask)",
                        "isWorking(now)"),
                PlantedBug.of(
                                "a follower of ZAB waits for a leader that votes again",
                                "fork:",
                                "Zab",
                                "learner.onVote(from, message, election.round(), out);",
                                "")
                        .inScript("restartInAReusedEpoch"),
                PlantedBug.of(
                                "a leader of ZAB counts a follower that votes again",
                                "fork:",
                                "zab.Leader",
                                "link.hasVoted = true;",
                                "")
                        .inScript("restartInAReusedEpoch"),
                PlantedBug.of(
                        "a learner of ZAB takes any history",
                        "without a quarantine",
                        "HistoryMatching",
                        "repeated.isEmpty() && !theirs.lacksEndOf(applied)",
                        "now != Long.MIN_VALUE"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("rollback", bug);
    }
}
