package synod.sim.world.upgrade;

import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.kernel.NodeId;
import synod.replica.ReplicaSettings;
import synod.replica.log.UpgradeSettings;
import synod.replica.paxos.PaxosReplica;
import synod.service.zookeeper.SessionRules;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Workload;
import synod.sim.world.World;

/**
 * A rolling upgrade under faults. Some nodes begin with a release that supports feature level 1, the others with one that
 * supports level 2 as well. At each restart a node may change its release, in both directions. An operator sometimes asks to
 * finish the upgrade. At the end all nodes get the newer release, and the level must rise.
 */
public final class UpgradeWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;
    private static final long UPGRADE_NANOS = 60 * SECOND;

    /** So long after its start, every leader knows the release of a node. */
    private static final long KNOWN_NANOS = 10 * SECOND;

    private static final int NEWEST = FeatureLevel.SUPPORTED.highest();

    private final SplittableRandom random;

    /** The levels of the release that is replaced. */
    private final LevelRange older;

    /** The nodes that refused to work with their release. Their operator installs the newer one. */
    private final TreeSet<NodeId> refused = new TreeSet<>();

    private final TreeMap<NodeId, Long> startedAt = new TreeMap<>();

    private @Nullable World world;
    private final boolean mixesReleases;
    private boolean isLastPhase;

    /** Creates an operator who takes these random decisions. */
    public UpgradeWorkload(SplittableRandom random) {
        this(random, true);
    }

    /**
     * @param mixesReleases false if the older release only forms the ensemble, and no session is local. All guarantees then hold while the
     *     upgrade is not finished
     */
    public UpgradeWorkload(SplittableRandom random, boolean mixesReleases) {
        this.mixesReleases = mixesReleases;
        this.random = random;
        this.older = new LevelRange(FeatureLevel.FIRST, random.nextInt(FeatureLevel.FIRST, NEWEST));
    }

    @Override
    public void onCreated(World created) {
        world = created;
    }

    private World world() {
        return Objects.requireNonNull(world);
    }

    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings settings) {
        // A node with data refuses an older release by itself. Only without data does it get as far as the other nodes.
        boolean isReplaced = startedAt.put(node.id, world().now()) != null
                && node.disk().list().isEmpty();
        boolean isNewer =
                isLastPhase || refused.remove(node.id) || (mixesReleases && random.nextInt(4) > 0 && !isReplaced);
        return (mixesReleases ? settings : withGlobalSessions(settings))
                .withUpgrade(new UpgradeSettings(
                        isNewer ? FeatureLevel.SUPPORTED : older, 5 * SECOND + random.nextLong(20 * SECOND)));
    }

    private static ReplicaSettings withGlobalSessions(ReplicaSettings settings) {
        SessionRules usual = settings.zookeeper().sessions();
        return settings.withZooKeeper(settings.zookeeper()
                .withSessions(new SessionRules(false, false, SessionRules.NEVER, usual.keptChanges())));
    }

    /** The leader need not know the release of a node that has left the ensemble. */
    @Override
    public void onTurn(SimServer node, PaxosReplica replica) {
        if (world().workloads.changesMembers()) {
            startedAt.replaceAll((id, at) -> replica.membership().contains(id) ? at : world().now());
        }
    }

    @Override
    public boolean expectsRefusal(SimServer node) {
        if (node.levels().supports(NEWEST)) {
            return false;
        }
        long age = world().now() - startedAt.getOrDefault(node.id, 0L);
        boolean mayBeUnknown = world().countOf("partition") + world().countOf("one-way partition") > 0;
        if (age > KNOWN_NANOS && !mayBeUnknown) {
            throw new ViolationException("the level was raised although " + node + " does not support it");
        }
        world().count("older release refused");
        refused.add(node.id);
        return true;
    }

    @Override
    public void onFormed(World world) {
        if (!mixesReleases) {
            isLastPhase = true;
            for (SimServer node : world.nodes()) {
                node.crashHere();
                node.start();
            }
        }
        askToFinish(world);
    }

    /** An operator asks any node. */
    private void askToFinish(World world) {
        world.timeline().after(random.nextLong(20 * SECOND), () -> {
            world.nodes().get(random.nextInt(world.nodes().size())).input(PaxosReplica::finishUpgrade);
            askToFinish(world);
        });
    }

    @Override
    public void onFaultsEnded(World world) {
        isLastPhase = true;
        for (SimServer node : world.nodes()) {
            node.applyDiskFaults();
            node.disk().capacity(Long.MAX_VALUE);
            node.crashHere();
        }
    }

    @Override
    public void onHealed(World world) {
        world.await(
                "all nodes support the newest level, so it must be in force",
                UPGRADE_NANOS,
                () -> world.nodes().stream().allMatch(UpgradeWorkload::isUpgraded));
        world.count("upgraded");
    }

    private static boolean isUpgraded(SimServer node) {
        PaxosReplica replica = node.replica();
        return replica != null && replica.featureLevel() == NEWEST;
    }
}
