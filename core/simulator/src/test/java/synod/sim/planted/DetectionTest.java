package synod.sim.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.all.WorkloadKind;
import synod.testkit.planted.BugListsTestCase.BugList;
import synod.testkit.planted.PlantedBug;

/** Measures which share of the planted bugs of whole servers the first seeds of {@code sim all} find. */
@Tag("full")
final class DetectionTest {
    private static final int SEEDS = 200;

    /** These lists have no servers, or need conditions that {@code sim all} does not draw. */
    private static final Set<String> OTHER_SUBJECTS = Set.of("conditions", "decree", "log", "membership", "xa", "zab");

    /** Seeds without the workload of a list are not run. This saves most of the time, and can only lower the share. */
    private static final Map<String, WorkloadKind> NEEDED = Map.ofEntries(
            Map.entry("leaderLostAtSwitch", WorkloadKind.SWITCH),
            Map.entry("blockedWrite", WorkloadKind.OVERLOAD),
            Map.entry("locks", WorkloadKind.LOCKS),
            Map.entry("memory", WorkloadKind.OVERLOAD),
            Map.entry("mirrors", WorkloadKind.MIRROR),
            Map.entry("mirrorScripts", WorkloadKind.MIRROR),
            Map.entry("oldFolder", WorkloadKind.SWITCH),
            Map.entry("oneShotWatches", WorkloadKind.ONE_SHOT_WATCHES),
            Map.entry("registry", WorkloadKind.XA),
            Map.entry("siteLocks", WorkloadKind.MIRROR),
            Map.entry("switches", WorkloadKind.SWITCH),
            Map.entry("upgrade", WorkloadKind.UPGRADE),
            Map.entry("firstElection", WorkloadKind.FIRST_ELECTION),
            Map.entry("zabEphemerals", WorkloadKind.SWITCH),
            Map.entry("zabMajority", WorkloadKind.SWITCH),
            Map.entry("zabServers", WorkloadKind.SWITCH),
            Map.entry("zabState", WorkloadKind.SWITCH));

    /** {@code -Dsynod.every=N} takes only each Nth bug, beginning at {@code -Dsynod.first=I}, for a sample or for several processes. */
    @Test
    void shareOfTheBugsThatSimAllFinds() throws ReflectiveOperationException {
        assumeTrue(Boolean.getBoolean("synod.measure"), "needs -Dsynod.measure=true");
        int every = Integer.getInteger("synod.every", 1);
        int index = -Integer.getInteger("synod.first", 0);
        int planted = 0;
        int found = 0;
        for (BugList list : PlantedBugTest.all().toList()) {
            String name = list.simulation();
            if (OTHER_SUBJECTS.contains(name)) {
                continue;
            }
            WorkloadKind needed = NEEDED.get(name);
            for (PlantedBug bug : list.bugs()) {
                if (index++ % every != 0) {
                    continue;
                }
                LongStream seeds = LongStream.rangeClosed(1, SEEDS)
                        .filter(seed -> needed == null || WorkloadKind.of(seed).contains(needed));
                OptionalLong first = Hunt.SEARCH.firstFailure("all", bug, seeds);
                System.out.println(name + " | " + bug + " | " + (first.isPresent() ? first.getAsLong() : "missed"));
                planted++;
                found += first.isPresent() ? 1 : 0;
            }
        }
        System.out.println(found + " of " + planted + " planted bugs found within " + SEEDS + " seeds");
        assertThat(found).isPositive();
    }
}
