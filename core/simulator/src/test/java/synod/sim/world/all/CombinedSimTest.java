package synod.sim.world.all;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.check.Guarantee;
import synod.sim.run.SimMain;
import synod.sim.world.Check;
import synod.sim.world.TooManyFaultsException;
import synod.sim.world.WorldResult;

/** Runs worlds with any set of workloads. {@code bin/synod sim all} does the same. */
final class CombinedSimTest {

    private static final int WORLDS = Integer.getInteger("synod.worlds", 200) / 20;
    private static final int MAX_SEED = 2_000;
    private static final String SITE_SWITCH = "way back";

    /** Returns an event that shows that a workload has done its work. */
    private static String evidence(WorkloadKind kind) {
        return switch (kind) {
            case SWITCH -> "switch to PAXOS";
            case ZAB_FAULTS -> "stranger";
            case FIRST_ELECTION -> "crashes in the first election";
            case KEYS -> Check.LINEARIZABLE.rule();
            case WATCHES -> "watch event";
            case MEMBERS -> "member change requested";
            case MEMBER_POLICY -> "policy of ZooKeeper";
            case UPGRADE -> "upgraded";
            case OVERLOAD -> "large read";
            case LARGE_VALUES -> "large value read";
            // All other workloads must meet the rarest part of this one.
            case MIRROR -> SITE_SWITCH;
            case XA -> "registry answers COMMITTED";
            case LOCKS -> "guarded write accepted";
            case SUBTREES -> "recursive delete";
            case ONE_SHOT_WATCHES -> "one-shot event";
            case ACCESS -> Check.ACCESS.rule();
            case MULTI -> "multi rolled back";
            case RECONFIG -> "reconfig answered: OK";
            case LISTINGS -> Check.LISTINGS.rule();
            case LARGE_DIRECTORY -> Check.LARGE_DIRECTORY.rule();
            case RESTORE -> Check.RESTORE.rule();
            case LOCK_LISTINGS -> Check.LOCK_LISTINGS.rule();
            case RATE_LIMITS -> Check.RATE_LIMIT.rule();
            case TOKENS -> "token forgotten";
            case BACKUP -> Check.BACKUP.rule();
            case RECOVERY -> Check.RECOVERY.rule();
            case HISTORY -> Check.HISTORY.rule();
            case DEFAULT_LIMITS -> DefaultLimits.START;
            case JOURNAL_SIZES -> JournalSizes.START;
            case UNEQUAL_SETTINGS -> "start with other limits";
            case SMALL_HOSTS -> Check.REQUEST_MEMORY.rule();
            case EPISODES -> "episode";
            case GUARANTEES -> Guarantee.FRESH_SYNC.text();
            case EARLY_VOTES -> "reply before the disks";
            case READ_ONLY -> Check.READ_ONLY.rule();
            case LASTING_FAULTS -> Check.PROGRESS_BESIDE_FAULTS.rule();
        };
    }

    /** Returns all pairs of these workloads, also of each one with itself. */
    private static Set<List<WorkloadKind>> pairs(Collection<WorkloadKind> kinds) {
        Set<List<WorkloadKind>> pairs = new HashSet<>();
        kinds.forEach(one -> kinds.forEach(other -> pairs.add(List.of(one, other))));

        return pairs;
    }

    private static WorldResult run(long seed) {
        WorldResult result = CombinedWorld.run(seed, 0, null);
        assertThat(result.failure()).as("bin/synod sim all --seed %d", seed).isNull();
        return result;
    }

    /** Always takes the seed that can add the most pairs, so that few runs cover them all. */
    @Test
    @Tag("full")
    void eachPairOfWorkloadsWorksInOneWorld() {
        Map<Long, Set<List<WorkloadKind>>> untried = new TreeMap<>();
        LongStream.rangeClosed(1, MAX_SEED).forEach(seed -> untried.put(seed, pairs(WorkloadKind.of(seed))));
        Set<List<WorkloadKind>> missing = new HashSet<>();
        untried.values().forEach(missing::addAll);
        assertThat(missing).containsAll(pairs(EnumSet.allOf(WorkloadKind.class)));

        while (!untried.isEmpty()) {
            long seed = Collections.max(untried.entrySet(), Map.Entry.comparingByValue(Comparator.comparing(Set::size)))
                    .getKey();
            untried.remove(seed);
            Set<String> effects = run(seed).effects().keySet();
            missing.removeAll(pairs(WorkloadKind.of(seed).stream()
                    .filter(kind -> effects.contains(evidence(kind)))
                    .toList()));
            untried.values().forEach(possible -> possible.retainAll(missing));
            untried.values().removeIf(Set::isEmpty);
        }

        assertThat(missing).isEmpty();
    }

    @Test
    @Tag("full")
    void childrenInheritAclsOnlyBelowAMark() {
        Set<WorkloadKind> kinds = Set.of(WorkloadKind.ACCESS, WorkloadKind.UPGRADE, WorkloadKind.HISTORY);
        List<String> wanted = List.of("ACL inherited", "ACL not inherited");
        Set<String> effects = new HashSet<>();
        for (long seed = 3; seed <= 30 && !effects.containsAll(wanted); seed += 3) {
            WorldResult result = CombinedWorld.run(WorldShape.usual(seed, 0, kinds), null);
            assertThat(result.failure()).as("seed %d", seed).isNull();
            effects.addAll(result.effects().keySet());
        }
        assertThat(effects).containsAll(wanted);
    }

    @Test
    @Tag("larger")
    void consecutiveSeedsPass() {
        assertThat(LongStream.rangeClosed(1, WORLDS).filter(seed -> run(seed).isUndecided()))
                .as("the undecided seeds")
                .hasSizeLessThanOrEqualTo(WORLDS / TooManyFaultsException.RUNS_FOR_ONE);
    }

    @Test
    @Tag("full")
    void seedDecidesTheRunAndATraceChangesNothing() {
        long seed = LongStream.rangeClosed(1, MAX_SEED)
                .filter(each -> WorkloadKind.of(each)
                        .containsAll(List.of(WorkloadKind.MIRROR, WorkloadKind.LOCKS, WorkloadKind.XA)))
                .findFirst()
                .orElseThrow();

        assertThat(CombinedWorld.run(seed, 0, line -> {})).isEqualTo(run(seed));
    }

    private static List<String> campaign(int seeds, int jobs, long limitNanos) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        var options = new SimMain.Options(
                SimMain.Subject.ALL,
                1,
                seeds,
                3,
                false,
                jobs,
                limitNanos,
                shape -> shape.without(shape.parts()).withSeconds(1));
        assertThat(SimMain.run(options, new PrintStream(out, true, StandardCharsets.UTF_8)))
                .isZero();
        return out.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.matches(".*( in .* s,|CPU|real time).*"))
                .toList();
    }

    @Test
    void reportNamesWhatWasNotReachedAndDoesNotDependOnTheJobs() {
        assertThat(campaign(4, 3, Long.MAX_VALUE))
                .isEqualTo(campaign(4, 1, Long.MAX_VALUE))
                .anyMatch(line -> line.matches(" +4 +4  " + Check.PROGRESS.rule()))
                .anyMatch(line -> line.matches(" +0 +0  " + Check.ACCESS.rule()))
                .anyMatch(line -> line.contains("never reached: access denied"));
    }

    @Test
    void campaignEndsAtItsTimeLimit() {
        assertThat(campaign(Integer.MAX_VALUE, 1, 0))
                .filteredOn(line -> line.startsWith("all seed"))
                .hasSize(1);
    }
}
