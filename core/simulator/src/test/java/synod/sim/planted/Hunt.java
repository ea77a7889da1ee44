package synod.sim.planted;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.commit.pruning.PruningSettings;
import synod.commit.threephase.ThreePhaseVariant;
import synod.commit.twophase.Presumption;
import synod.kernel.InvariantViolationException;
import synod.kernel.NodeId;
import synod.sim.commit.ClusterListener;
import synod.sim.commit.CommitWorld;
import synod.sim.commit.Protocol;
import synod.sim.commit.Protocols;
import synod.sim.multipaxos.LogSimulation;
import synod.sim.multipaxos.LogSimulationSettings;
import synod.sim.multipaxos.TraceSink;
import synod.sim.paxos.SmallWorld;
import synod.sim.transactions.BankWorld;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.locks.LockWorkload;
import synod.sim.world.mirror.MirrorScripts;
import synod.sim.world.mirror.MirrorWorld;
import synod.sim.world.mirror.SiteLockWorld;
import synod.sim.world.outcomes.RegistryWorkload;
import synod.sim.world.overload.OverloadWorkload;
import synod.sim.world.upgrade.MixedLevelWorld;
import synod.sim.world.zookeeper.WorldRun;
import synod.sim.xa.XaWorld;
import synod.sim.zab.ZabSimulation;
import synod.sim.zab.ZabWorld;

/** Simulations that run with the classes of {@link BrokenClasses}. Tests call them by reflection. */
public final class Hunt {
    private static final long SECOND = 1_000_000_000L;

    private Hunt() {}

    /** Runs transaction managers with the outcome registry. */
    public static @Nullable String xa(long seed) {
        return XaWorld.run(seed, line -> {}).failure();
    }

    /** Simulates whole replicas with clients of the outcome registry. Returns the first error, or null. */
    public static @Nullable String registry(long seed) {
        return RegistryWorkload.run(seed, 0, null).failure();
    }

    /** Simulates an ensemble of whole replicas. Returns the first error, or null. */
    public static @Nullable String world(long seed) {
        WorldSettings settings = new WorldSettings(0, 4, 25 * SECOND, 60 * SECOND, 60, true, true);
        WorldResult result = WorldRun.run(settings, seed, null);
        return result.failure();
    }

    /** Simulates whole replicas with little memory and greedy clients. Returns the first error, or null. */
    public static @Nullable String memory(long seed) {
        return OverloadWorkload.run(seed, 0, null).failure();
    }

    /** Simulates a rolling upgrade. Returns the first error, or null. */
    public static @Nullable String upgrade(long seed) {
        return MixedLevelWorld.run(seed, null).failure();
    }

    /** Simulates clients that share a fenced resource by means of a lock. Returns the first error, or null. */
    public static @Nullable String locks(long seed) {
        return LockWorkload.run(seed, 0, null).failure();
    }

    /** Simulates a source and its mirror, mostly with one server each, which is faster. Returns the first error, or null. */
    public static @Nullable String mirrors(long seed) {
        return MirrorWorld.run(seed, seed % 4 == 0 ? 3 : 1, null).failure();
    }

    /** Simulates clients of one lock at two sites that switch. Returns the first error, or null. */
    public static @Nullable String siteLocks(long seed) {
        return SiteLockWorld.run(seed, null).failure();
    }

    /** Runs the scripted simulation of mirrors whose number is the seed. Returns the first error, or null. */
    public static @Nullable String mirrorScripts(long seed) {
        return MirrorScripts.run(seed);
    }

    /** Simulates the log while its members change. Returns the first error, or null. */
    public static @Nullable String membership(long seed) {
        Throwable failure = LogSimulation.run(LogSimulationSettings.changingMembership(), seed, TraceSink.NONE)
                .failure();
        return failure == null ? null : failure.toString();
    }

    /** Simulates the log alone. Returns the first error, or null. */
    public static @Nullable String log(long seed) {
        Throwable failure = LogSimulation.run(LogSimulationSettings.defaults(), seed, TraceSink.NONE)
                .failure();
        return failure == null ? null : failure.toString();
    }

    /** Runs one ensemble with ZAB. Returns the first error, or null. */
    public static @Nullable String zab(long seed) {
        Throwable failure = ZabSimulation.run(LogSimulationSettings.defaults(), seed, TraceSink.NONE)
                .failure();
        return failure == null ? null : failure.toString();
    }

    /** Runs two-phase commit with each presumption. Returns the first error, or null. */
    public static @Nullable String twoPhases(long seed) {
        String found = null;
        for (Presumption presumption : Presumption.values()) {
            if (found == null) {
                found = CommitWorld.run(
                        CommitWorld.Settings.usual(), Protocols.twoPhase(presumption), seed, ClusterListener.NONE);
            }
        }
        return found;
    }

    /** Runs three-phase commit in the variant E3PC. Returns the first error, or null. */
    public static @Nullable String threePhases(long seed) {
        return CommitWorld.run(
                CommitWorld.Settings.usual(), Protocols.threePhase(ThreePhaseVariant.E3PC), seed, ClusterListener.NONE);
    }

    /** Runs Paxos Commit, with and without answers from acceptors to participants. Returns the first error, or null. */
    public static @Nullable String paxosCommit(long seed) {
        List<NodeId> acceptors = List.of(NodeId.of(1), NodeId.of(2), NodeId.of(3));
        String found = null;
        for (boolean notifiesMembers : new boolean[] {false, true}) {
            if (found == null) {
                found = CommitWorld.run(
                        CommitWorld.Settings.usual(),
                        Protocols.paxosCommit(acceptors, notifiesMembers),
                        seed,
                        ClusterListener.NONE);
            }
        }
        return found;
    }

    /** Runs the protocols with outcome pruning after every transaction. Returns the first error, or null. */
    public static @Nullable String pruning(long seed) {
        PruningSettings settings =
                new PruningSettings(List.of(NodeId.of(1), NodeId.of(2), NodeId.of(3), NodeId.of(4)), 0, 1);
        List<Protocol<?, ?>> protocols = List.of(
                Protocols.pruningTwoPhase(Presumption.ABORT, settings),
                Protocols.pruningTwoPhase(Presumption.COMMIT, settings),
                Protocols.pruningThreePhase(ThreePhaseVariant.E3PC, settings),
                Protocols.pruningPaxosCommit(settings.processes().subList(0, 3), false, settings));
        String found = null;
        for (Protocol<?, ?> protocol : protocols) {
            if (found == null) {
                found = CommitWorld.run(CommitWorld.Settings.lasting(), protocol, seed, ClusterListener.NONE);
            }
        }
        return found;
    }

    /** Runs transfers between stores with each protocol. Returns the first error, or null. */
    public static @Nullable String bank(long seed) {
        return BankWorld.run(seed);
    }

    /** Tries all states of small clusters with single-decree Paxos. Ignores the seed. Returns the first error, or null. */
    public static @Nullable String decree(long seed) {
        try {
            SmallWorld.Bound[] bounds = {
                new SmallWorld.Bound(3, 1, 1, false, false, 100_000),
                new SmallWorld.Bound(3, 1, 1, false, true, 100_000),
                new SmallWorld.Bound(3, 2, 1, false, false, 100_000),
                new SmallWorld.Bound(3, 2, 1, false, true, 100_000)
            };
            for (SmallWorld.Bound bound : bounds) {
                SmallWorld.Result result = SmallWorld.search(bound);
                if (result.broken() != null) {
                    return result.broken() + " after " + result.trace();
                }
            }
            return null;
        } catch (InvariantViolationException broken) {
            return String.valueOf(broken.getMessage());
        }
    }

    /** Runs whole servers that switch between ZAB and Multi-Paxos. */
    public static @Nullable String switches(long seed) {
        Throwable failure =
                ZabWorld.run(seed, ZabWorld.Plan.SWITCHES, TraceSink.NONE).failure();
        return failure == null ? null : failure.toString();
    }

    /** Runs whole servers with ZAB. */
    public static @Nullable String zabServers(long seed) {
        Throwable failure =
                ZabWorld.run(seed, ZabWorld.Plan.FAULTS, TraceSink.NONE).failure();
        return failure == null ? null : failure.toString();
    }
}
