package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/** Removes one rule of the early votes at a time. The simulation of losses of power must then fail. */
@Tag("full")
final class DurabilityPlantedBugTest {
    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                        "a quorum in doubt elects a leader",
                        "but no disk was rolled back",
                        "multipaxos.Candidate",
                        "? answered : answered & ~inDoubt;",
                        "? answered : answered;"),
                PlantedBug.of(
                        "a voter votes early without waiting for its kernel",
                        "only on the disks",
                        "multipaxos.EarlyVotes",
                        "out.sendWritten(leader,",
                        "out.sendAhead(leader,"),
                PlantedBug.of(
                        "a voter votes early beyond its announcement",
                        "that of others",
                        "multipaxos.EarlyVotes",
                        "vote.lastSlot() <= storedUpTo && ",
                        ""),
                PlantedBug.of(
                        "a voter in doubt accepts above a lost slot",
                        "that of others",
                        "multipaxos.EarlyVotes",
                        "lastHeld < doubtUpTo && slot > lastHeld + 1",
                        "false"),
                PlantedBug.of(
                        "a new boot is taken for the same",
                        "that of others",
                        "multipaxos.EarlyVotes",
                        "present != 0 && present == announced.boot()",
                        "present != 0"),
                PlantedBug.of(
                        "an idle voter keeps its announcement",
                        "a majority of an idle site serves",
                        "multipaxos.EarlyVotes",
                        "isBusy &= isRecent;",
                        ""),
                PlantedBug.of(
                        "an observer learns a value that is on no disk",
                        "but the log goes on after slot",
                        "multipaxos.Learner",
                        "Math.min(chosenUpTo, observersUpTo)",
                        "chosenUpTo"),
                PlantedBug.of(
                        "a sequential znode does not wait for the disks",
                        "although it had to wait for the disks",
                        "PlainWrites",
                        " && !create.mode().isSequential()",
                        ""),
                PlantedBug.of(
                        "a server alone goes on with the zxids of lost writes",
                        "is issued twice",
                        "ZooKeeperCommands",
                        "if (!isEnsemble) {",
                        "if (false) {"),
                PlantedBug.of(
                        "a loss is not reported",
                        "without a warning",
                        "LogDelivery",
                        "            ports.note(new PossibleLoss(front.state().zxid(), applier.timeMillis()));\n",
                        ""));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("durability", bug);
    }
}
