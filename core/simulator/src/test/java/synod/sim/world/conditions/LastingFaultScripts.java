package synod.sim.world.conditions;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import synod.sim.host.SimServer;
import synod.sim.world.ToleranceClaim;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldSettings;
import synod.sim.world.zookeeper.WorldRun;

/** Worlds with one combination of faults that stay. Each returns the first error, or null. */
public final class LastingFaultScripts {
    private static final long SECOND = 1_000_000_000L;

    private LastingFaultScripts() {}

    /**
     * Of five voters, the leader hears only two, and one of these has a full disk. If that one agreed to elect the leader again, the two
     * that the leader cannot hear would promise its ballots, instead of electing one of the healthy three.
     */
    public static @Nullable String fullDiskBesideAHalfCutLeader(long seed) {
        return run(5, seed, (world, servers) -> {
            world.network().cut(servers.get(3).id, servers.get(0).id, true);
            world.network().cut(servers.get(4).id, servers.get(0).id, true);
            fill(world, servers.get(1));
            world.runUntil(world.now() + SECOND);
            long slot = servers.stream()
                    .mapToLong(LastingFaultScripts::chosen)
                    .max()
                    .orElse(0);
            world.await(
                    "progress beside a full disk and a leader that hears only some",
                    20 * SECOND,
                    () -> chosen(servers.get(2)) > slot);
        });
    }

    /** A follower of three voters has a full disk. */
    public static @Nullable String fullFollower(long seed) {
        return run(3, seed, (world, servers) -> {
            fill(world, servers.get(1));
            ToleranceClaim.check(world, new SplittableRandom(seed), "a full disk");
        });
    }

    /** The two followers of three voters do not reach each other. */
    public static @Nullable String separatedFollowers(long seed) {
        return run(3, seed, (world, servers) -> {
            world.network().cut(servers.get(1).id, servers.get(2).id, true);
            world.network().cut(servers.get(2).id, servers.get(1).id, true);
            ToleranceClaim.check(world, new SplittableRandom(seed), "followers without a link");
        });
    }

    /** One of five voters is cut off, so exactly one more may fail. */
    public static @Nullable String fourOfFive(long seed) {
        return run(5, seed, (world, servers) -> {
            world.network().isolate(servers.get(1).id);
            ToleranceClaim.check(world, new SplittableRandom(seed), "an isolated voter");
        });
    }

    /** Five healthy voters. */
    static @Nullable String healthy(long seed) {
        return run(
                5,
                seed,
                (world, servers) -> world.await(
                        "each server reports that two voters may fail",
                        2 * SECOND,
                        () -> servers.stream().allMatch(server -> tolerated(server) == 2)));
    }

    private static long chosen(SimServer server) {
        var replica = server.replica();
        return replica == null ? 0 : replica.log().chosenUpTo();
    }

    private static int tolerated(SimServer server) {
        var replica = server.replica();
        return replica == null ? 0 : replica.log().health(server.clock()).failuresTolerated();
    }

    private static void fill(World world, SimServer server) {
        server.disk().capacity(0);
        world.await("the journal is full", 30 * SECOND, server::isJournalFull);
    }

    /** @param script receives the servers, with the leader first */
    private static @Nullable String run(int voters, long seed, BiConsumer<World, List<SimServer>> script) {
        Workload faults = new Workload() {
            @Override
            public void onHealed(World world) {
                List<SimServer> servers = new ArrayList<>(world.nodes());
                servers.sort(Comparator.comparing(server -> !server.isLeading()));
                script.accept(world, servers);
                world.network().heal();
            }
        };
        WorldSettings settings = new WorldSettings(voters, 2, 2 * SECOND, 20 * SECOND, 20, false, true);
        return WorldRun.run(settings, seed, null, faults).failure();
    }
}
