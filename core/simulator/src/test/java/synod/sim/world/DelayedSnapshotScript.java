package synod.sim.world;

import org.jspecify.annotations.Nullable;
import synod.replica.ReplicaSettings;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.zookeeper.KeyWorkload;
import synod.sim.world.zookeeper.SessionWorkload;

/** Full disks delay the snapshots that the logs need. Once the disks have room again, writes must return to their earlier rate. */
public final class DelayedSnapshotScript implements Workload {
    public static final String RULE = "writes stay slow after a delayed snapshot";

    private static final long SECOND = 1_000_000_000L;

    private DelayedSnapshotScript() {}

    /** Returns the first error, or null. */
    public static @Nullable String run(long seed) {
        World world = ScriptedWorlds.withTinyLimits(
                seed, new SessionWorkload(), new KeyWorkload(), new DelayedSnapshotScript());
        return ScriptedWorlds.run(world, () -> {
            long before = writesInFiveSeconds(world);
            world.nodes().forEach(server -> server.disk().capacity(0));
            world.runUntil(world.now() + 10 * SECOND);
            world.nodes().forEach(server -> server.disk().capacity(Long.MAX_VALUE));
            world.runUntil(world.now() + 10 * SECOND);
            long after = writesInFiveSeconds(world);
            if (before == 0 || 2 * after < before) {
                throw new ViolationException(RULE + ": " + after + " instead of " + before);
            }
        });
    }

    /** The number of requests starts each snapshot before the log needs it. */
    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings usual) {
        return new ReplicaSettings(
                usual.self(),
                usual.membership(),
                usual.leaderlessNanos(),
                usual.paxos(),
                usual.log(),
                usual.upgrade(),
                usual.snapshots().withRequests(10),
                usual.members(),
                usual.zookeeper(),
                usual.flow());
    }

    private static long writesInFiveSeconds(World world) {
        world.clients().forEach(SimClient::resetWritesAnswered);
        world.runUntil(world.now() + 5 * SECOND);
        return world.clients().stream().mapToLong(SimClient::writesAnswered).sum();
    }
}
