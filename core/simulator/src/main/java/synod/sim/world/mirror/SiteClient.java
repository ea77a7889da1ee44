package synod.sim.world.mirror;

import static synod.sim.world.mirror.Sites.MILLISECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.mirror.tasks.ShippingStatus;
import synod.sim.host.ViolationException;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientRoute;
import synod.sim.world.ReplyHandler;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyDecoder;

/** A session at the servers of any site, which sends the requests of its caller. A script can wait for each reply. */
final class SiteClient implements ClientConnection.User {
    /** The error of a request whose connection has ended. */
    static final int LOST = -4;

    private static final long STEP_NANOS = 100 * MILLISECOND;

    /**
     * The end of a request.
     *
     * @param frame the reply; empty if it is lost
     * @param wasSemiSync true if the server was semi-synchronous from the request to the reply
     */
    record Result(int error, long zxid, Bytes frame, boolean wasSemiSync) {
        /** Returns the data or the path with which the reply begins. */
        String text() {
            try {
                ReplyDecoder in = new ReplyDecoder();
                in.wrap(frame);
                return in.readString();
            } catch (MalformedBytesException e) {
                throw new ViolationException("a reply with the error " + error + " has no text: " + e.getMessage());
            }
        }
    }

    /** The watch events, as type and path. */
    final List<String> events = new ArrayList<>();

    int timeoutMillis = 4_000;
    boolean acceptsReadOnly;

    /** The number of sessions that a server has declared as ended. */
    int endedSessions;

    private final Sites sites;
    private final SplittableRandom random;
    private final ClientConnection connection;
    private List<SiteServer> servers;

    /** The reply that is being read. */
    private Bytes reply = Bytes.EMPTY;

    /** The time since which the server waited for a mirror, when it wrote that reply. */
    private long semiSyncSince;

    SiteClient(Sites sites, List<SiteServer> servers) {
        this.sites = sites;
        this.servers = servers;
        this.random = sites.random.split();
        this.connection = new ClientConnection(sites.all.get(0).world, this, new Route());
        sites.timeline.after(0, this::step);
    }

    /** Ends the connection, and continues the session at one of these servers. Without servers, the client is silent. */
    void moveTo(List<SiteServer> others) {
        servers = others;
        connection.disconnect("new connect string");
    }

    /** Returns the server that has accepted this client, or null. */
    @Nullable
    SiteServer server() {
        return connection.isConnected()
                ? servers.stream()
                        .filter(server -> server.node == connection.server())
                        .findFirst()
                        .orElseThrow()
                : null;
    }

    long session() {
        return connection.session();
    }

    long lastZxid() {
        return connection.lastZxid();
    }

    int pending() {
        return connection.pending();
    }

    private void step() {
        sites.timeline.after(STEP_NANOS, this::step);
        connection.keepAlive(servers.stream().map(server -> server.node).toList(), random);
    }

    /** Sends a request. The client must be connected. */
    void send(ClientRequest request, Consumer<Result> then) {
        long sentAt = sites.now();
        connection.send(request, new ReplyHandler() {
            @Override
            public void onReply(ReplyDecoder in) {
                then.accept(new Result(in.error(), in.zxid(), reply, semiSyncSince < sentAt));
            }

            @Override
            public void onLost() {
                then.accept(new Result(LOST, 0, Bytes.EMPTY, false));
            }
        });
    }

    /** Waits for a connection, sends a request, and waits for its end. */
    Result call(ClientRequest request) {
        sites.await("a client connects to " + servers, connection::isConnected);
        List<Result> results = new ArrayList<>();
        send(request, results::add);
        sites.await("a client gets a reply", () -> !results.isEmpty());
        return results.get(0);
    }

    Result write(Request request) {
        return call(new ClientRequest.Write(request));
    }

    @Override
    public int sessionMillis() {
        return timeoutMillis;
    }

    @Override
    public boolean acceptsReadOnly() {
        return acceptsReadOnly;
    }

    @Override
    public void onSessionEnded(long session) {
        endedSessions++;
    }

    @Override
    public void onEvent(long zxid, int type, String path) {
        events.add(type + " " + path);
    }

    @Override
    public void onAnswered(ClientRequest request, Bytes frame) {
        reply = frame;
    }

    @Override
    public String toString() {
        return "the client of " + servers;
    }

    /** A request arrives at once, so that a script can place it between two events. */
    private final class Route implements ClientRoute {

        @Override
        public void toServer(Runnable arrival) {
            arrival.run();
        }

        @Override
        public void toClient(Bytes frames, Runnable arrival) {
            SiteServer from = server();
            boolean waits = from != null
                    && from.hasTasks()
                    && from.tasks().acknowledgement() == ShippingStatus.Acknowledgement.SEMI_SYNC;
            long since = waits ? Objects.requireNonNull(from).semiSyncSince : Long.MAX_VALUE;
            sites.timeline.after(MILLISECOND / 10, () -> {
                semiSyncSince = since;
                arrival.run();
            });
        }
    }
}
