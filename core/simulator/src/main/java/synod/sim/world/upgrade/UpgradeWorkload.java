package synod.sim.world.upgrade;

import java.util.List;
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
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Workload;
import synod.sim.world.World;

/**
 * A rolling upgrade under faults. Some nodes run the last release, and the others this one. At each restart a node may change its release,
 * in both directions. An operator sometimes asks to finish the upgrade. At the end all nodes get this release, and the level must rise.
 *
 * <p>In some worlds, an even older release has written the first data and was killed under load. No node may take clients before a leader
 * has raised their level.
 */
public final class UpgradeWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;
    private static final long UPGRADE_NANOS = 60 * SECOND;

    /** So long after its start, every leader knows the release of a node. */
    private static final long KNOWN_NANOS = 10 * SECOND;

    private static final int NEWEST = FeatureLevel.SUPPORTED.highest();

    private static final LevelRange LAST_RELEASE = new LevelRange(FeatureLevel.FIRST, NEWEST - 1);

    private final SplittableRandom random;

    /** The levels of the release that writes the first data; null once it is replaced, or if there is none. */
    private @Nullable LevelRange firstRelease;

    /** The nodes that refused to work with their release. Their operator installs the newer one. */
    private final TreeSet<NodeId> refused = new TreeSet<>();

    private final TreeMap<NodeId, Long> startedAt = new TreeMap<>();

    private @Nullable World world;
    private boolean isLastPhase;

    /** Creates an operator who takes these random decisions. */
    public UpgradeWorkload(SplittableRandom random) {
        this.random = random;
        // The services of this release announce their memory, which the first level cannot apply.
        int level = random.nextInt(FeatureLevel.SECOND, FeatureLevel.LOWEST_SERVED);
        this.firstRelease = random.nextInt(3) == 0 ? new LevelRange(FeatureLevel.FIRST, level) : null;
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
        boolean isNewer = isLastPhase || refused.remove(node.id) || (random.nextInt(4) > 0 && !isReplaced);
        LevelRange levels = firstRelease != null ? firstRelease : isNewer ? FeatureLevel.SUPPORTED : LAST_RELEASE;
        return settings.withUpgrade(new UpgradeSettings(levels, 5 * SECOND + random.nextLong(20 * SECOND)));
    }

    @Override
    public void onTurn(SimServer node, PaxosReplica replica) {
        if (firstRelease == null && replica.isServing() && replica.featureLevel() < FeatureLevel.LOWEST_SERVED) {
            throw new ViolationException(node + " takes clients at feature level " + replica.featureLevel());
        }
        // The leader need not know the release of a node that has left the ensemble.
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
    public void beforeFaults(World world) {
        if (firstRelease != null) {
            world.runUntil(world.now() + random.nextLong(2 * SECOND));
            List<SimServer> running =
                    world.nodes().stream().filter(SimServer::isUp).toList();
            running.forEach(SimServer::crashHere);
            firstRelease = null;
            running.forEach(SimServer::start);
            world.count("data of an old level");
        }
    }

    @Override
    public void onFormed(World world) {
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
