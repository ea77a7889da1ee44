package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/** Removes each rule of the feature level in turn. Simulated rolling upgrades must then fail. */
@Tag("full")
final class UpgradePlantedBugTest {
    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                        "a server behaves as its own release",
                        "differs from that of others",
                        "LogApplier",
                        "        return featureLevel;\n",
                        "        return featureLevel == FeatureLevel.NONE ? featureLevel : levels.highest();\n"),
                PlantedBug.of(
                        "the level rises although an observer does not support it",
                        "does not support it",
                        "LevelSchedule",
                        "            common = Math.min(common, highestOf(observer));\n",
                        ""),
                PlantedBug.of(
                        "the level rises although a voter does not support it",
                        "does not support it",
                        "LevelSchedule",
                        "            common = Math.min(common, highestOf(voter.id()));\n",
                        ""),
                PlantedBug.of(
                        "a server takes clients before the level of old data has risen",
                        "takes clients at feature level",
                        "LeaderContact",
                        "        if (isLevelServed()) {\n",
                        "        if (applier.featureLevel() != FeatureLevel.NONE) {\n"),
                PlantedBug.of(
                        "a snapshot is without the feature level",
                        "operation of a later level",
                        "StateSnapshot",
                        "        out.writeInt(applier.featureLevel());\n",
                        "        out.writeInt(Math.min(applier.featureLevel(), 6));\n"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("upgrade", bug);
    }

    /** The unchanged sources pass. */
    @Test
    void findsNothingWithoutBug() throws Exception {
        PlantedBug nothing = PlantedBug.of(
                "nothing", "", "LevelSchedule", "    public void onProposed() {", "    public void onProposed( ) {");
        Hunt.SEARCH.assertNothingFound("upgrade", nothing, 5);
    }
}
