package synod.sim.world;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.sim.host.LinkCondition;
import synod.sim.host.SimServer;
import synod.sim.world.zookeeper.KeyWorkload;

/** Situations in which a follower knows more than its leader, or a leader less than its asker thinks. Each returns the first error, or null. */
public final class CountingScripts {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final int CLIENTS = 12;
    private static final int STALLS = 40;

    private CountingScripts() {}

    /** The near follower confirms reads at once, but its disk stalls. So the distant one learns a write long before the leader. */
    public static @Nullable String stallsBesideADistantFollower(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return run(3, seed, world -> {
            SimServer leader = leaderOf(world);
            List<SimServer> followers = followersOf(world);
            world.network().setLink(leader.id, followers.get(0).id, new LinkCondition(120 * MILLISECOND, 0, 0));
            for (int i = 0; i < STALLS; i++) {
                world.runUntil(world.now() + SECOND);
                // The last fsync of the leader can be later than the vote of the distant follower.
                SimServer slow = random.nextInt(4) == 0 ? leader : followers.get(1);
                world.setDisk(slow, new DiskCondition(SECOND / 2, SECOND / 2, 0, 0));
                world.runUntil(world.now() + SECOND / 2);
                world.setDisk(slow, DiskCondition.IDEAL);
            }
        });
    }

    /** A leader of five keeps one follower, and does not notice at once that the others have elected a successor. */
    public static @Nullable String deposedLeaderKeepsAFollower(long seed) {
        return run(5, seed, world -> {
            for (int i = 0; i < 4; i++) {
                List<SimServer> followers = followersOf(world);
                for (SimServer kept : List.of(leaderOf(world), followers.getFirst())) {
                    for (SimServer other : followers.subList(1, followers.size())) {
                        world.network().cut(kept.id, other.id, true);
                        world.network().cut(other.id, kept.id, true);
                    }
                }
                world.runUntil(world.now() + 4 * SECOND);
                world.network().heal();
                world.runUntil(world.now() + 8 * SECOND);
            }
        });
    }

    private static @Nullable String run(int voters, long seed, Consumer<World> script) {
        Workload steady = new Workload() {
            @Override
            public FaultPlan faults(FaultPlan drawn) {
                return FaultPlan.steady(MILLISECOND / 10, 0);
            }
        };
        WorldSettings settings = new WorldSettings(voters, CLIENTS, 0, 0, 200, true, false);
        KeyWorkload keys = new KeyWorkload();
        World world = new World(settings, seed, null, List.of(keys, steady));
        return ScriptedWorlds.run(world, () -> {
            script.accept(world);
            keys.onFinished(world);
        });
    }

    private static SimServer leaderOf(World world) {
        return world.nodes().stream().filter(SimServer::isLeading).findFirst().orElseThrow();
    }

    private static List<SimServer> followersOf(World world) {
        return world.nodes().stream().filter(node -> !node.isLeading()).toList();
    }
}
