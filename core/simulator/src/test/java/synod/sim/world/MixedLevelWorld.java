package synod.sim.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.kernel.NodeId;
import synod.replica.Replica;
import synod.replica.ReplicaSettings;
import synod.replica.Services;
import synod.replica.log.UpgradeSettings;

/**
 * A rolling upgrade under faults. Some nodes begin with a release that supports feature level 1, the others with one that
 * supports level 2 as well. At each restart a node may change its release, in both directions. An operator sometimes asks to
 * finish the upgrade. At the end all nodes get the newer release, and the level must rise.
 */
public final class MixedLevelWorld implements WorldVariant {
    private static final long SECOND = 1_000_000_000L;
    private static final long UPGRADE_NANOS = 60 * SECOND;
    private static final int CLIENTS = 3;

    /** So long after its start, every leader knows the release of a node. */
    private static final long KNOWN_NANOS = 10 * SECOND;

    private static final LevelRange OLDER = new LevelRange(FeatureLevel.FIRST, FeatureLevel.FIRST);
    private static final LevelRange NEWER = new LevelRange(FeatureLevel.FIRST, CounterService.SECOND_LEVEL);

    private final SplittableRandom random;
    private final Set<Long> numbers = CounterClient.noNumbers();
    private final List<CounterClient> clients = new ArrayList<>();

    /** The nodes that refused to work with their release. Their operator installs the newer one. */
    private final TreeSet<NodeId> refused = new TreeSet<>();

    private final TreeMap<NodeId, Long> startedAt = new TreeMap<>();

    private boolean isLastPhase;

    private MixedLevelWorld(long seed) {
        random = new SplittableRandom(seed ^ 0x1e7e15L);
    }

    /** Runs the world of a seed. */
    public static WorldResult run(long seed, @Nullable Consumer<String> trace) {
        WorldSettings settings = new WorldSettings(0, 2, 25 * SECOND, 60 * SECOND, 30, true, true);
        return new World(settings, seed, trace, new MixedLevelWorld(seed)).run();
    }

    @Override
    public ReplicaSettings settings(SimNode node, ReplicaSettings settings) {
        // A node with data refuses an older release by itself. Only without data does it get as far as the other nodes.
        boolean isReplaced = startedAt.put(node.id, node.world().now()) != null
                && node.disk().list().isEmpty();
        boolean isNewer = isLastPhase || refused.remove(node.id) || (random.nextInt(4) > 0 && !isReplaced);
        return settings.withUpgrade(
                new UpgradeSettings(isNewer ? NEWER : OLDER, 5 * SECOND + random.nextLong(20 * SECOND)));
    }

    @Override
    public Services services(ReplicaSettings settings) {
        return new Services(settings.zookeeper()).withFlowControl().with(new CounterService());
    }

    @Override
    public void onRefused(SimNode node, String why) {
        if (node.levels().supports(CounterService.SECOND_LEVEL)) {
            throw new ViolationException(node + " supports every level and refuses one: " + why);
        }
        World world = node.world();
        long age = world.now() - startedAt.getOrDefault(node.id, 0L);
        if (age > KNOWN_NANOS && world.plan().partitionMeanNanos() == 0) {
            throw new ViolationException("the level was raised although " + node + " does not support it");
        }
        world.count("older release refused");
        refused.add(node.id);
    }

    @Override
    public void onFormed(World world) {
        for (int i = 0; i < CLIENTS; i++) {
            CounterClient client = new CounterClient(world, random.split(), numbers);
            clients.add(client);
            client.send();
        }
        askToFinish(world);
    }

    /** An operator asks any node. */
    private void askToFinish(World world) {
        world.timeline().after(random.nextLong(20 * SECOND), () -> {
            world.nodes().get(random.nextInt(world.nodes().size())).input(Replica::finishUpgrade);
            askToFinish(world);
        });
    }

    @Override
    public void onHealed(World world) {
        isLastPhase = true;
        for (SimNode node : world.nodes()) {
            node.applyDiskFaults();
            node.disk().capacity(Long.MAX_VALUE);
            node.crashHere();
        }
        long end = world.now() + UPGRADE_NANOS;
        while (!world.nodes().stream().allMatch(MixedLevelWorld::isUpgraded)) {
            if (world.now() >= end) {
                throw new ViolationException("all nodes support level 2, and it is not in force after a minute");
            }
            world.runUntil(world.now() + SECOND / 10);
        }
        world.count("upgraded");
    }

    private static boolean isUpgraded(SimNode node) {
        Replica replica = node.replica();
        return replica != null && replica.featureLevel() == CounterService.SECOND_LEVEL;
    }
}
