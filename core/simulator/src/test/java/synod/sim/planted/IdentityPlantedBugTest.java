package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/** Removes one rule of identity at a time. The simulation of the operator must then fail. */
@Tag("full")
final class IdentityPlantedBugTest {
    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                        "a server ignores the clusters of the voters in its file",
                        "fork:",
                        "IdentityRules",
                        "isConflict = isConflict(state, facts.rival());",
                        "isConflict = false;"),
                PlantedBug.of(
                        "a late voter with an empty tree counts as one with data",
                        "an outsider has stopped",
                        "Services",
                        "hadChildren ? Use.EMPTY",
                        "hadChildren ? Use.HOLDS_DATA"),
                PlantedBug.of(
                        "znodes count as an empty tree",
                        "dispensable",
                        "Services",
                        "tree.nodeCount() == empty.nodeCount()",
                        "true"),
                PlantedBug.of(
                        "the servers do not notice that they are stuck",
                        "no server names a remedy",
                        "Diagnosis",
                        "&& isHopeless(emptied)",
                        "&& false"),
                PlantedBug.of(
                        "a new timeline keeps the sessions",
                        "sessions of the old one",
                        "StoppedServer",
                        "shipping.whole() == null",
                        "false"),
                PlantedBug.of(
                        "a new timeline drops the accepted values",
                        "lacks its writes",
                        "StoppedServer",
                        "apply(undecidedWithoutGap())",
                        "apply(new java.util.TreeMap<>())"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("identity", bug);
    }

    static Stream<PlantedBug> fileBugs() {
        return Stream.of(
                PlantedBug.of(
                        "a start does not finish an interrupted quarantine",
                        "only a part",
                        "Quarantine",
                        "hasBegun && volumes.isMissing(ROOT)",
                        "false"),
                PlantedBug.of(
                        "a quarantine does not sync its renames",
                        "only a part",
                        "Quarantine",
                        "renameDurably(root, copyOf(root, number));",
                        "volumes.rename(root, copyOf(root, number));"));
    }

    @ParameterizedTest
    @MethodSource("fileBugs")
    void isFoundByACrash(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("fileCrashes", bug);
    }
}
