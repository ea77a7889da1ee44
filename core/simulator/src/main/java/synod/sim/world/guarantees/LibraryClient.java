package synod.sim.world.guarantees;

import java.util.Objects;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientRoute;
import synod.sim.world.World;

/** A session as ZooKeeper's library keeps it: it tries the servers in turn, with a random pause before each. It records what it believes. */
final class LibraryClient implements ClientConnection.User {
    private static final long MILLISECOND = 1_000_000L;

    final ClientConnection connection;

    private final Clients all;
    private final World world;
    private final String name;
    private final long timeoutNanos;
    private int nextServer;
    private boolean isStopped;

    LibraryClient(Clients all, String name, int ticks, int firstServer) {
        this.all = all;
        this.world = all.world();
        this.name = name;
        this.timeoutNanos = ticks * all.tickNanos();
        this.nextServer = firstServer;
        this.connection =
                new ClientConnection(world, this, ClientRoute.delayed(world.timeline(), () -> MILLISECOND / 4));
        world.timeline().after(all.random().nextLong(all.tickNanos()), this::connect);
    }

    private void connect() {
        if (isStopped || connection.server() != null) {
            return;
        }
        connection.connect(world.nodes().get(nextServer++ % world.nodes().size()));
        if (connection.server() == null) {
            connectLater();
            return;
        }
        long attempt = connection.connection();
        world.timeline().after(timeoutNanos / world.nodes().size(), () -> {
            if (connection.connection() == attempt && !connection.isConnected()) {
                // A server does not read while it waits for the log, so it would not notice a close.
                connection.onClosed("no reply to the connect request");
            }
        });
    }

    private void connectLater() {
        world.timeline().after(all.random().nextLong(all.tickNanos() / 2), this::connect);
    }

    /** Ends the connection, as a proxy may do at any time, and continues with this server. Sometimes the close does not arrive. */
    void moveTo(int server) {
        if (connection.isConnected()) {
            nextServer = server;
            all.history().left(connection.session(), world.now());
            if (all.random().nextBoolean()) {
                connection.disconnect("moves");
            } else {
                connection.onClosed("moves without a word");
            }
        }
    }

    /** Stops without a word to the server. */
    void die() {
        if (!isStopped) {
            isStopped = true;
            all.history().died(connection.session(), connection.pending() > 0, world.now());
            connection.onClosed("dies");
        }
    }

    boolean isDead() {
        return isStopped;
    }

    /** Runs a step of the application now and then, whenever the client is connected and has no open request. */
    void repeat(long longestPauseNanos, Runnable step) {
        if (!isStopped) {
            world.timeline().after(all.random().nextLong(longestPauseNanos), () -> {
                ifIdle(step);
                repeat(longestPauseNanos, step);
            });
        }
    }

    void ifIdle(Runnable step) {
        if (connection.isConnected() && connection.pending() == 0) {
            step.run();
        }
    }

    @Override
    public int sessionMillis() {
        return (int) (timeoutNanos / MILLISECOND);
    }

    @Override
    public boolean keepsHistory() {
        return true;
    }

    @Override
    public void onConnected() {
        int server = Objects.requireNonNull(connection.server()).id.value();
        all.history().connected(connection.session(), server, timeoutNanos, world.now());
        if (!all.ordersConnects(connection.session())) {
            all.history().connectedUnordered(connection.session(), world.now());
        }
        connection.startTimers();
    }

    @Override
    public void onDisconnected() {
        all.history().disconnected(connection.session(), world.now());
        connectLater();
    }

    @Override
    public String toString() {
        return name;
    }
}
