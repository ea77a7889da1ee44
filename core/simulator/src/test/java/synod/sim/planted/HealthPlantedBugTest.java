package synod.sim.planted;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.BugListsTestCase.BugList;
import synod.testkit.planted.PlantedBug;

/** Lets servers count on a voter that cannot help them. */
@Tag("full")
final class HealthPlantedBugTest {
    static Stream<BugList> lists() {
        return Stream.of(
                new BugList(
                        "fullFollower",
                        List.of(PlantedBug.of(
                                "a voter with a full disk counts as healthy",
                                "tolerated a failure",
                                "OwnDisk",
                                "return !isStalled && (blockedSince == Long.MAX_VALUE ||",
                                "return (blockedSince >= 0 ||"))),
                new BugList(
                        "fourOfFive",
                        List.of(PlantedBug.of(
                                "one spare voter counts as the full tolerance",
                                "tolerated a failure",
                                "multipaxos.Peers",
                                "return failures;",
                                "return failures == 0 ? 0 : majority - 1;"))),
                new BugList(
                        "separatedFollowers",
                        List.of(PlantedBug.of(
                                "only the links of the leader count",
                                "tolerated a failure",
                                "multipaxos.Peers",
                                "of(one).hears(other) && of(other).hears(one)",
                                "true"))));
    }

    static Stream<Arguments> bugs() {
        return lists().flatMap(list -> list.bugs().stream().map(bug -> Arguments.of(list.simulation(), bug)));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(String simulation, PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound(simulation, bug);
    }
}
