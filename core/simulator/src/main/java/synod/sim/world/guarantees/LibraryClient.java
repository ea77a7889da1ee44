package synod.sim.world.guarantees;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientProfile;
import synod.sim.world.World;

/** A session as a client library keeps it: it tries the servers in turn, with a random pause before each. It records what it believes. */
final class LibraryClient implements ClientConnection.User {
    private static final long MILLISECOND = 1_000_000L;

    final ClientConnection connection;
    final ClientLink link;
    private final ClientProfile profile;

    private final Clients all;
    private final World world;
    private final String name;
    private final long timeoutNanos;
    private int nextServer;
    private boolean isStopped;
    private boolean watches;

    /** The times of the watch events since the last ping. */
    private final List<Long> events = new ArrayList<>();

    /** True if the last ping has shown the server that events do not postpone the pings of this client. */
    private boolean hasPingedDespiteEvent;

    LibraryClient(Clients all, String name, int ticks, int firstServer) {
        this(all, name, ticks, firstServer, ClientProfile.JAVA, false);
    }

    LibraryClient(Clients all, String name, int ticks, int firstServer, ClientProfile profile, boolean hasThinLink) {
        this.profile = profile;
        this.link = new ClientLink(all, hasThinLink);
        this.all = all;
        this.world = all.world();
        this.name = name;
        this.timeoutNanos = ticks * all.tickNanos();
        this.nextServer = firstServer;
        this.connection = new ClientConnection(world, this, link);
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
        link.onOpened(Objects.requireNonNull(connection.server()), attempt);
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
            boolean mayBeSilent = connection.pending() > 0 || (watches && !hasPingedDespiteEvent);
            all.history().died(connection.session(), mayBeSilent, world.now());
            connection.onClosed("dies");
        }
    }

    /** The application will set watches. */
    void expectEvents() {
        watches = true;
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
        all.history().library(connection.session(), profile.noticesSilence(), profile.isPunctual(watches));
        connection.startTimers(profile);
    }

    @Override
    public void onEvent(long zxid, int type, String path) {
        events.add(world.now());
    }

    @Override
    public void onPingSent() {
        hasPingedDespiteEvent = profile.isPunctual(true)
                && !link.splitsFrames()
                && !link.hasFailed()
                && events.stream()
                        .anyMatch(at -> world.now() - at >= timeoutNanos / 16 && world.now() - at <= timeoutNanos / 8);
        events.clear();
    }

    @Override
    public void onDisconnected() {
        if (link.hasFailed()) {
            all.history().left(connection.session(), world.now());
        }
        all.history().disconnected(connection.session(), world.now());
        link.onClosed();
        events.clear();
        hasPingedDespiteEvent = false;
        if (profile == ClientProfile.CLICKHOUSE && connection.session() != 0 && !isStopped) {
            isStopped = true;
            all.history().died(connection.session(), true, world.now());
        }
        connectLater();
    }

    @Override
    public String toString() {
        return name;
    }
}
