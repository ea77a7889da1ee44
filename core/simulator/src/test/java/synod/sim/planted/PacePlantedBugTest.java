package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.sim.world.DelayedSnapshotScript;
import synod.sim.world.zookeeper.PaceScripts;
import synod.testkit.planted.PlantedBug;

/** Lets background work fall behind the clients that it races. */
@Tag("full")
final class PacePlantedBugTest {
    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                                "a snapshot has the same pace at any load",
                                PaceScripts.SNAPSHOT_RULE,
                                "SnapshotInterval",
                                "snapshotBytes < SAVED_PER_LOGGED * (logBytes - UNPACED_LOG_BYTES)",
                                "false")
                        .inScript("snapshotUnderMultis"),
                PlantedBug.of(
                                "only snapshots that the log needs are measured",
                                DelayedSnapshotScript.RULE,
                                "WritePace",
                                "neededAt == NEVER && nanos < longestNanos",
                                "nanos < 0")
                        .inScript("delayedSnapshot"),
                PlantedBug.of(
                        "a pass of the expiry chases new containers",
                        PaceScripts.FAIRNESS_RULE,
                        "ZnodeExpiry",
                        " && !waitsForNextPass()",
                        ""),
                PlantedBug.of(
                                "a turn removes one container",
                                PaceScripts.RATE_RULE,
                                "ZnodeExpiry",
                                "Math.max(nextRemovalAt, now - CATCH_UP_NANOS)",
                                "now")
                        .inScript("expiryOfManyContainers"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("expiryBehindNewContainers", bug);
    }
}
