package synod.sim.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.testkit.planted.BugListsTestCase;
import synod.testkit.planted.PlantedBug;

/** The lists of the planted bugs of this module. */
final class PlantedBugTest extends BugListsTestCase {
    @Override
    protected Stream<BugList> lists() {
        return all();
    }

    static Stream<BugList> all() {
        Stream<BugList> ofProtocols = Stream.of(
                new BugList("decree", CorePlantedBugTest.bugsOfTheDecree().toList()),
                new BugList("log", CorePlantedBugTest.bugsOfTheLog().toList()),
                new BugList("zab", ZabPlantedBugTest.bugs().toList()),
                new BugList("switches", SwitchPlantedBugTest.bugs().toList()),
                new BugList("oldFolder", List.of(SwitchPlantedBugTest.ofOldFolder())),
                new BugList("leaderLostAtSwitch", List.of(SwitchPlantedBugTest.ofLostLeader())),
                new BugList("world", ReplicaPlantedBugTest.bugs().toList()),
                new BugList("servedRecords", CatchUpPlantedBugTest.bugs().toList()),
                new BugList("durability", DurabilityPlantedBugTest.bugs().toList()),
                new BugList("rollback", RollbackPlantedBugTest.bugs().toList()),
                new BugList("identity", IdentityPlantedBugTest.bugs().toList()),
                new BugList("identity", IdentityScriptsPlantedBugTest.bugs().toList()),
                new BugList("fileCrashes", IdentityPlantedBugTest.fileBugs().toList()),
                new BugList("loop", LoopPlantedBugTest.bugs().toList()),
                new BugList(
                        "expiryBehindNewContainers", PacePlantedBugTest.bugs().toList()),
                new BugList("membership", MembershipPlantedBugTest.bugs().toList()),
                new BugList("policy", List.of(MembershipPlantedBugTest.ofFounding())),
                new BugList("upgrade", UpgradePlantedBugTest.bugs().toList()),
                new BugList("memory", MemoryPlantedBugTest.bugs().toList()),
                new BugList("blockedWrite", List.of(MemoryPlantedBugTest.ofBlockedWrite())),
                new BugList("priorities", PriorityPlantedBugTest.bugs().toList()),
                new BugList("conditions", ConditionsPlantedBugTest.bugs().toList()),
                new BugList(
                        "stallsBesideADistantFollower",
                        CountingPlantedBugTest.bugs().toList()),
                new BugList("locks", LockPlantedBugTest.bugs().toList()),
                new BugList("mirrors", MirrorPlantedBugTest.bugs().toList()),
                new BugList(
                        "mirrorScripts", MirrorPlantedBugTest.bugsOfScripts().toList()),
                new BugList("siteLocks", MirrorPlantedBugTest.bugsOfLocks().toList()),
                new BugList("readOnly", ReadOnlyPlantedBugTest.bugs()),
                new BugList("xa", XaPlantedBugTest.bugs().toList()),
                new BugList("registry", XaPlantedBugTest.bugsOfServers().toList()));
        return Stream.of(
                        ofProtocols,
                        ZabPlantedBugTest.listsOfServers(),
                        GuaranteePlantedBugTest.lists(),
                        HealthPlantedBugTest.lists(),
                        WorkloadPlantedBugTest.lists(),
                        OperationsPlantedBugTest.lists())
                .flatMap(lists -> lists);
    }

    /** This simulation tries all states, so it needs no search. */
    @Test
    void bugOfTheDecreeIsFoundWithoutASeed() throws Exception {
        PlantedBug bug = CorePlantedBugTest.bugsOfTheDecree().findFirst().orElseThrow();
        assertThat(Hunt.SEARCH.isFound("decree", bug, 1)).isTrue();
    }

    @Test
    void missedBugFailsAndIsNotSkipped() {
        PlantedBug bug = CorePlantedBugTest.bugsOfTheDecree().findFirst().orElseThrow();
        assertThatThrownBy(() -> Hunt.SEARCH.assertFound("blind", bug))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("did not break");
    }
}
