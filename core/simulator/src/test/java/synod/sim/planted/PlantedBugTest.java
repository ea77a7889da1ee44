package synod.sim.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that each planted bug fits the sources, and that the first one of each list is found. Other tests find the rest. */
final class PlantedBugTest {
    /**
     * The planted bugs of one protocol.
     *
     * @param simulation the method of {@link Hunt} that must find them
     * @param bugs at least one
     */
    record BugList(String simulation, List<PlantedBug> bugs) {
        @Override
        public String toString() {
            return simulation;
        }
    }

    static Stream<BugList> lists() {
        return Stream.of(
                new BugList("decree", CorePlantedBugTest.bugsOfTheDecree().toList()),
                new BugList("log", CorePlantedBugTest.bugsOfTheLog().toList()),
                new BugList("zab", ZabPlantedBugTest.bugs().toList()),
                new BugList("zabServers", ZabPlantedBugTest.bugsOfServers().toList()),
                new BugList("switches", SwitchPlantedBugTest.bugs().toList()),
                new BugList("world", ReplicaPlantedBugTest.bugs().toList()),
                new BugList("membership", MembershipPlantedBugTest.bugs().toList()),
                new BugList("upgrade", UpgradePlantedBugTest.bugs().toList()),
                new BugList("memory", MemoryPlantedBugTest.bugs().toList()),
                new BugList("locks", LockPlantedBugTest.bugs().toList()),
                new BugList("mirrors", MirrorPlantedBugTest.bugs().toList()),
                new BugList(
                        "mirrorScripts", MirrorPlantedBugTest.bugsOfScripts().toList()),
                new BugList("siteLocks", MirrorPlantedBugTest.bugsOfLocks().toList()),
                new BugList("twoPhases", CommitPlantedBugTest.bugsOfTwoPhases().toList()),
                new BugList(
                        "threePhases", CommitPlantedBugTest.bugsOfThreePhases().toList()),
                new BugList(
                        "paxosCommit", CommitPlantedBugTest.bugsOfPaxosCommit().toList()),
                new BugList("pruning", CommitPlantedBugTest.bugsOfPruning().toList()),
                new BugList("xa", XaPlantedBugTest.bugs().toList()),
                new BugList("registry", XaPlantedBugTest.bugsOfServers().toList()),
                new BugList("bank", TransactionsPlantedBugTest.bugs().toList()));
    }

    @ParameterizedTest
    @MethodSource("lists")
    void everyBugFitsTheSources(BugList list) {
        assertThat(list.bugs())
                .isNotEmpty()
                .allSatisfy(bug -> assertThat(bug.editedSources()).isNotEmpty());
    }

    @ParameterizedTest
    @MethodSource("lists")
    void theFirstBugOfEachListIsFound(BugList list) throws Exception {
        BugSearch.assertFound(list.simulation(), list.bugs().get(0));
    }

    @Test
    void seedsAreRememberedForPresentBugsOnly() {
        TreeSet<String> present = new TreeSet<>();
        lists().forEach(list -> list.bugs().forEach(bug -> present.add(RememberedSeeds.key(list.simulation(), bug))));
        RememberedSeeds remembered = RememberedSeeds.read();
        if (Boolean.getBoolean("synod.rewrite")) {
            remembered.retain(present);
        }
        assertThat(present).containsAll(remembered.keys());
    }
}
