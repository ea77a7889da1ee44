package synod.sim.world.all;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.sim.world.FaultPlan;
import synod.sim.world.LastingFaults;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.backup.BackupWorkload;
import synod.sim.world.backup.HistoryWorkload;
import synod.sim.world.backup.RecoveryWorkload;
import synod.sim.world.durability.EarlyVoteWorkload;
import synod.sim.world.guarantees.Episodes;
import synod.sim.world.guarantees.GuaranteeWorkload;
import synod.sim.world.locks.LockListingWorkload;
import synod.sim.world.locks.LockWorkload;
import synod.sim.world.members.MemberWorkload;
import synod.sim.world.members.PolicyWorkload;
import synod.sim.world.members.ReconfigWorkload;
import synod.sim.world.migration.FirstElectionWorkload;
import synod.sim.world.migration.SwitchWorkload;
import synod.sim.world.migration.ZabFaultWorkload;
import synod.sim.world.mirror.MirrorWorkload;
import synod.sim.world.outcomes.RegistryWorkload;
import synod.sim.world.overload.OverloadWorkload;
import synod.sim.world.overload.SmallHostWorkload;
import synod.sim.world.tokens.TokenWorkload;
import synod.sim.world.upgrade.UpgradeWorkload;
import synod.sim.world.zookeeper.AccessWorkload;
import synod.sim.world.zookeeper.KeyWorkload;
import synod.sim.world.zookeeper.LargeDirectoryWorkload;
import synod.sim.world.zookeeper.LargeValueWorkload;
import synod.sim.world.zookeeper.ListingWorkload;
import synod.sim.world.zookeeper.MultiWorkload;
import synod.sim.world.zookeeper.OneShotWorkload;
import synod.sim.world.zookeeper.RateLimitWorkload;
import synod.sim.world.zookeeper.ReadOnlyWorkload;
import synod.sim.world.zookeeper.RestoreWorkload;
import synod.sim.world.zookeeper.SessionWorkload;
import synod.sim.world.zookeeper.SubtreeWorkload;
import synod.sim.world.zookeeper.SuperUser;
import synod.sim.world.zookeeper.WatchWorkload;

/** Runs any set of workloads in one world, for {@code bin/synod sim all}. */
public final class CombinedWorld {

    private static final long SECOND = 1_000_000_000L;

    /** Sessions get a tenth of the memory, and each one of the lock service counts as 2,000 bytes. */
    private static final int LOCK_SESSION_BYTES = 120_000;

    private CombinedWorld() {}

    /** Runs the shape of a seed. With 0 nodes the seed decides their number. */
    public static WorldResult run(long seed, int nodes, @Nullable Consumer<String> trace) {
        return run(WorldShape.of(seed, nodes), trace);
    }

    /** Runs one shape. */
    public static WorldResult run(WorldShape shape, @Nullable Consumer<String> trace) {
        WorldSettings settings = new WorldSettings(
                shape.nodes(),
                shape.clients(),
                shape.seconds() * SECOND,
                60 * SECOND,
                shape.clients() * shape.rate(),
                true,
                true);
        return shape.workloads().contains(WorkloadKind.MIRROR)
                ? MirrorWorkload.run(settings, shape.seed(), trace, mirror -> workloads(shape, mirror))
                : new World(settings, shape.seed(), trace, workloads(shape, null)).run();
    }

    private record FewerFaults(Set<FaultPlan.Group> spared) implements Workload {
        @Override
        public FaultPlan faults(FaultPlan drawn) {
            return drawn.without(spared);
        }

        @Override
        public Workload atMirror() {
            return this;
        }
    }

    private static List<Workload> workloads(WorldShape shape, @Nullable Workload mirror) {
        Set<WorkloadKind> kinds = shape.workloads();
        List<Workload> workloads = new ArrayList<>(List.of(new SessionWorkload(), new FewerFaults(shape.spared())));
        workloads.add(new OperatorLogCheck());
        workloads.add(new DamagedRecoveries(shape.seed()));
        if (hasSuperUser(kinds)) {
            workloads.add(new SuperUser());
        }
        kinds.stream()
                .sorted()
                .map(kind -> create(kind, kinds, shape.seed(), mirror))
                .forEach(workloads::add);
        return workloads;
    }

    private static boolean hasSuperUser(Set<WorkloadKind> kinds) {
        return kinds.contains(WorkloadKind.RECONFIG) || kinds.contains(WorkloadKind.RATE_LIMITS);
    }

    /** A mark of inherited ACLs prevents a switch to ZAB, and a mirror of the last release would copy it without effect. */
    private static boolean setsMarks(long seed, Set<WorkloadKind> kinds) {
        return seed % 3 == 0
                && !kinds.contains(WorkloadKind.SWITCH)
                && !kinds.containsAll(Set.of(WorkloadKind.MIRROR, WorkloadKind.UPGRADE));
    }

    private static boolean hasManySessions(Set<WorkloadKind> kinds) {
        return !Collections.disjoint(
                kinds,
                Set.of(
                        WorkloadKind.LOCKS,
                        WorkloadKind.LOCK_LISTINGS,
                        WorkloadKind.GUARANTEES,
                        WorkloadKind.READ_ONLY));
    }

    /** Several constants of a server are 64 KiB. Only its default limits have room for longer values, and some workloads lower them. */
    private static int largeValueBytes(Set<WorkloadKind> kinds) {
        boolean hasRoom = kinds.contains(WorkloadKind.DEFAULT_LIMITS)
                && Collections.disjoint(kinds, Set.of(WorkloadKind.OVERLOAD, WorkloadKind.SWITCH, WorkloadKind.MIRROR));
        return hasRoom ? 150_000 : 6_000;
    }

    private static Workload create(WorkloadKind kind, Set<WorkloadKind> kinds, long seed, @Nullable Workload mirror) {
        return switch (kind) {
            case SWITCH -> new SwitchWorkload(seed);
            case ZAB_FAULTS -> new ZabFaultWorkload(seed);
            case FIRST_ELECTION -> new FirstElectionWorkload(seed);
            case KEYS -> new KeyWorkload();
            case WATCHES -> new WatchWorkload(true);
            case MEMBERS -> new MemberWorkload(seed);
            case MEMBER_POLICY ->
                new PolicyWorkload(seed, kinds.contains(WorkloadKind.UPGRADE), kinds.contains(WorkloadKind.MEMBERS));
            case UPGRADE -> new UpgradeWorkload(new SplittableRandom(seed ^ 0x1e7e15L));
            case OVERLOAD -> new OverloadWorkload(seed, 2, hasManySessions(kinds) ? LOCK_SESSION_BYTES : 0);
            case LARGE_VALUES -> new LargeValueWorkload(seed, largeValueBytes(kinds));
            case MIRROR -> Objects.requireNonNull(mirror);
            case XA -> new RegistryWorkload(seed);
            case LOCKS -> new LockWorkload(seed, 2, 2);
            case SUBTREES -> new SubtreeWorkload();
            case ONE_SHOT_WATCHES -> new OneShotWorkload();
            case ACCESS -> new AccessWorkload(seed, hasSuperUser(kinds), setsMarks(seed, kinds));
            case MULTI -> new MultiWorkload();
            case RECONFIG -> new ReconfigWorkload(seed);
            case LISTINGS -> new ListingWorkload();
            case LARGE_DIRECTORY -> new LargeDirectoryWorkload();
            case RESTORE -> new RestoreWorkload();
            case LOCK_LISTINGS -> new LockListingWorkload(seed);
            case RATE_LIMITS -> new RateLimitWorkload();
            case TOKENS -> new TokenWorkload(seed);
            case BACKUP -> new BackupWorkload(seed);
            case RECOVERY -> new RecoveryWorkload(seed);
            case HISTORY -> new HistoryWorkload(seed);
            case DEFAULT_LIMITS -> new DefaultLimits(seed);
            case JOURNAL_SIZES -> new JournalSizes(seed);
            case UNEQUAL_SETTINGS -> new UnequalSettings(seed);
            case SMALL_HOSTS -> new SmallHostWorkload(seed);
            case EARLY_VOTES -> new EarlyVoteWorkload(seed);
            case EPISODES -> new Episodes(seed, SECOND / 3);
            case GUARANTEES -> new GuaranteeWorkload(seed);
            case READ_ONLY -> new ReadOnlyWorkload(seed);
            case LASTING_FAULTS -> new LastingFaults(seed);
        };
    }
}
