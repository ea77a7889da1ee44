package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/** Breaks each promise about leader priorities. The scripts must then fail. */
@Tag("full")
final class PriorityPlantedBugTest {
    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                        "a flapping voter gets the leadership each time",
                        "twice within minutes",
                        "PriorityRule",
                        "of(successor).isSuspect = true;",
                        ""),
                PlantedBug.of(
                        "a priority undoes the transfer of an operator",
                        "an operator's transfer lasts",
                        "PriorityRule",
                        "best == null || isKept ?",
                        "best == null ?"),
                PlantedBug.of(
                        "a slow link does not count",
                        "a slow server",
                        "LeaderPriorities",
                        "nanos > SLOW_LINK_NANOS && nanos > 2 * shortest",
                        "false"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("priorities", bug);
    }
}
