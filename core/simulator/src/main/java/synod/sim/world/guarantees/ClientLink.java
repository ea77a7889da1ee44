package synod.sim.world.guarantees;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.sim.host.SimServer;
import synod.sim.world.ClientRoute;
import synod.sim.world.SlowSockets;
import synod.sim.world.World;

/**
 * The way between a {@link LibraryClient} and its servers, with the faults that only a lease can tolerate. A thin link has the two queues
 * of a real connection: the backlog of the server, which leaves only when the node allows it, and the frames that the kernel has taken.
 */
final class ClientLink implements ClientRoute {
    private static final long DELAY_NANOS = 250_000;

    /** Guarantee 1 assumes that the kernel's bytes arrive within a quarter of a tick. Here they take an eighth. */
    private static final int KERNEL_FRAMES = 2;

    static final int FRAMES_PER_TICK = 16;

    private final Clients all;
    private final World world;
    private final ClientRoute wire;
    private final boolean isThin;
    private @Nullable Queues queues;
    private long closeDelayNanos;
    private boolean isMute;
    private boolean hasFailed;

    ClientLink(Clients all, boolean isThin) {
        this.all = all;
        this.world = all.world();
        this.wire = ClientRoute.delayed(world.timeline(), () -> DELAY_NANOS);
        this.isThin = isThin;
    }

    /** Keeps each close from the client for this time, as a firewall does that drops it. */
    void delayCloses(long nanos) {
        closeDelayNanos = nanos;
    }

    /** Loses all further frames of the client on this connection. Those of the server still arrive. */
    void mute() {
        isMute = true;
        hasFailed = true;
        world.count("client link muted");
    }

    /** Returns true if the link has lost anything on this connection. */
    boolean hasFailed() {
        return hasFailed;
    }

    void onOpened(SimServer server, long connection) {
        queues = isThin ? new Queues(server, connection) : null;
    }

    void onClosed() {
        dropBacklog();
        isMute = false;
        hasFailed = false;
    }

    private void dropBacklog() {
        if (queues != null) {
            queues.backlog.clear();
            queues.sockets.close(queues.connection);
        }
    }

    @Override
    public void toServer(Runnable arrival) {
        if (!isMute) {
            wire.toServer(arrival);
        }
    }

    @Override
    public boolean splitsFrames() {
        return isThin;
    }

    @Override
    public void toClient(Bytes frames, Runnable arrival) {
        if (queues == null) {
            wire.toClient(frames, arrival);
        } else {
            queues.sockets.write(queues.connection, frames);
            queues.backlog.addLast(arrival);
            queues.flush();
        }
    }

    @Override
    public void resumeSending() {
        if (queues != null) {
            queues.flush();
        }
    }

    /** These clients never get a final reply, so the backlog is always dropped. */
    @Override
    public void closeToClient(Runnable arrival) {
        dropBacklog();
        if (closeDelayNanos > 0) {
            hasFailed = true;
            world.count("close lost");
        }
        long kernelNanos = queues == null ? 0 : Math.max(0, queues.busyUntil - world.now());
        world.timeline().after(kernelNanos + closeDelayNanos, () -> wire.closeToClient(arrival));
    }

    private final class Queues {
        final SimServer server;
        final long connection;
        final SlowSockets sockets;
        final ArrayDeque<Runnable> backlog = new ArrayDeque<>();
        int kernelFrames;
        long busyUntil;

        Queues(SimServer server, long connection) {
            this.server = server;
            this.connection = connection;
            this.sockets = all.sockets().apply(server);
        }

        void flush() {
            while (kernelFrames < KERNEL_FRAMES && !backlog.isEmpty()) {
                Runnable arrival = backlog.removeFirst();
                sockets.read(connection);
                kernelFrames++;
                busyUntil = Math.max(busyUntil, world.now()) + all.tickNanos() / FRAMES_PER_TICK;
                world.timeline().after(busyUntil - world.now(), () -> deliver(arrival));
            }
        }

        private void deliver(Runnable arrival) {
            kernelFrames--;
            arrival.run();
            if (!backlog.isEmpty()) {
                world.count("backlog drains");
                server.toNode(node -> node.front().clients().onDraining(connection));
            }
        }
    }
}
