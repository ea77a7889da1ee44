package synod.sim.world.guarantees;

import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.check.ClientHistory;
import synod.sim.host.SimServer;
import synod.sim.world.SlowSockets;
import synod.sim.world.World;

/**
 * The shared state of the clients of a {@link GuaranteeWorkload}.
 *
 * @param timers null if the world has faults besides the episodes
 * @param holders the sessions that have got their ephemeral znode, until a rival misses it
 * @param sockets returns the backlog of a server
 */
record Clients(
        World world,
        ClientHistory history,
        SplittableRandom random,
        long tickNanos,
        @Nullable Timers timers,
        SortedSet<Long> holders,
        Function<SimServer, SlowSockets> sockets) {
    static String lockOf(long session) {
        return "/held-" + Long.toHexString(session);
    }

    /** Returns the counter of the worker that belongs to a server. */
    static String counterOf(int server) {
        return "/count-" + server;
    }

    /** Returns true if the log orders the connect requests of a session. A holder's znode has made its session a global one. */
    boolean ordersConnects(long session) {
        return timers == null || (!timers.hasZab() && (!timers.hasLocalSessions() || holders.contains(session)));
    }

    int anyServer() {
        return random.nextInt(world.nodes().size());
    }
}
