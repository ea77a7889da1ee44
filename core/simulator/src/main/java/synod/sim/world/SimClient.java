package synod.sim.world;

import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.sim.host.SimServer;
import synod.wire.zookeeper.ClientRequest;

/**
 * A client of a world. It keeps a session at random servers, and sends the random requests with which the workloads have filled its
 * {@link ClientScript}. Several requests can be pending.
 */
public final class SimClient implements ClientConnection.User {
    private static final long MILLISECOND = 1_000_000L;
    private static final int MAX_PENDING = 4;

    private final World world;
    private final int number;
    private final SplittableRandom random;
    private final ClientScript script;
    private final ClientConnection connection;
    private List<SimServer> servers;
    private boolean isStopped;

    /** Number of answered writes in the second phase of the run. */
    private int writesAnswered;

    SimClient(World world, int number, SplittableRandom random) {
        this.world = world;
        this.number = number;
        this.random = random;
        this.script = new ClientScript(number, random);
        this.servers = world.nodes();
        this.connection =
                new ClientConnection(world, this, ClientRoute.delayed(world.timeline(), world::drawClientDelay));
    }

    public ClientScript script() {
        return script;
    }

    /** Replaces the connect string, from the next connection on. */
    public void useServers(List<SimServer> others) {
        servers = others;
    }

    /** Returns true if all reads are known to be linearizable, not only those after a sync. */
    public boolean areReadsLinearizable() {
        return world.areReadsLinearizable() && world.nodes().contains(connection.server());
    }

    /** Returns the number of the present connection. */
    public long connection() {
        return connection.connection();
    }

    public long session() {
        return connection.session();
    }

    /** Returns the password of the last connect reply. */
    public Bytes password() {
        return connection.password();
    }

    /** Returns true for every fourth client, which sends only reads. A pending write would delay the later reads of its session. */
    public boolean isReader() {
        return number % 4 == 3;
    }

    public boolean isConnected() {
        return connection.isConnected();
    }

    /** Returns true if this client has received something from a server within the last second. */
    public boolean isServedBy(SimServer node) {
        return connection.server() == node && isConnected() && connection.silentNanos() < 1_000 * MILLISECOND;
    }

    int answers() {
        return connection.answers();
    }

    /** Returns the server that has not answered a request of this client yet, or null. */
    @Nullable
    SimServer waitsFor() {
        return isConnected() && connection.pending() == 0 ? null : connection.server();
    }

    int writesAnswered() {
        return writesAnswered;
    }

    void resetWritesAnswered() {
        writesAnswered = 0;
    }

    void start() {
        act();
    }

    /** Sends no more requests. Pending ones are still answered. */
    void stop() {
        isStopped = true;
    }

    // ---- requests

    private void act() {
        long nanos = (long)
                (1_000_000_000.0 * world.settings().clients() / world.settings().operationsPerSecond());
        world.timeline().after((long) (nanos * (0.2 + 1.6 * random.nextDouble())), this::act);
        if (!connection.keepAlive(servers, random) || isStopped) {
            return;
        }
        if (connection.pending() < MAX_PENDING) {
            script.sendRandomRequest();
        }
        if (random.nextInt(400) == 0) {
            connection.disconnect("random change of the server");
        }
    }

    public void send(ClientRequest request, ReplyHandler handler) {
        connection.send(request, handler);
    }

    /** Logs in on this connection. A server that refuses it closes the connection. */
    public void logIn(String scheme, String credentials) {
        connection.logIn(scheme, credentials);
    }

    // ---- for the connection

    @Override
    public int sessionMillis() {
        return 2_000 + 500 * (number % 4);
    }

    @Override
    public void onConnected() {
        connection.startTimers(ClientProfile.JAVA);
        script.report(listener -> listener.onConnected(connection.lastZxid()));
    }

    @Override
    public void onSessionEnded(long session) {
        script.report(listener -> listener.onSessionEnded(session));
    }

    @Override
    public void onEvent(long zxid, int type, String path) {
        script.report(listener -> listener.onEvent(zxid, type, path));
    }

    @Override
    public void onAnswered(ClientRequest request, Bytes reply) {
        if (request instanceof ClientRequest.Write) {
            writesAnswered++;
        }
    }

    @Override
    public String toString() {
        return "client " + number;
    }
}
