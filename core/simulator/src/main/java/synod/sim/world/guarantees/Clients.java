package synod.sim.world.guarantees;

import java.util.SortedSet;
import java.util.SplittableRandom;
import synod.check.ClientHistory;
import synod.sim.world.World;

/**
 * The shared state of the clients of a {@link GuaranteeWorkload}.
 *
 * @param holders the sessions that have got their ephemeral znode, until a rival misses it
 */
record Clients(World world, ClientHistory history, SplittableRandom random, long tickNanos, SortedSet<Long> holders) {
    static String lockOf(long session) {
        return "/held-" + Long.toHexString(session);
    }

    /** Returns the counter of the worker that belongs to a server. */
    static String counterOf(int server) {
        return "/count-" + server;
    }

    int anyServer() {
        return random.nextInt(world.nodes().size());
    }
}
