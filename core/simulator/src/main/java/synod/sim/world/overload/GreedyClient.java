package synod.sim.world.overload;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientRoute;
import synod.sim.world.SimRequests;
import synod.sim.world.SlowSockets;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyDecoder;

/**
 * Client that sends bursts of large reads and writes, sets many watches, fills the tree, and reads slowly or not at all. Whatever
 * waits or is refused, its replies must come in order, and a read must return the value of the last write before it.
 */
final class GreedyClient implements ClientConnection.User, ClientRoute {
    static final int MAX_VALUE_BYTES = 1_500;

    private static final long MILLISECOND = 1_000_000L;
    private static final int BURST = 24;
    private static final int TIMEOUT_MILLIS = 8_000;

    /** Far longer than any pause of a client, or of a server without faults. */
    private static final long PATIENCE_NANOS = 20_000 * MILLISECOND;

    private final World world;
    private final OverloadWorkload memory;
    private final int number;
    private final SplittableRandom random;
    private final ClientConnection connection;

    /** One action for each write of the server that waits in the socket. */
    private final ArrayDeque<Runnable> unread = new ArrayDeque<>();

    private @Nullable SlowSockets sockets;

    /** The time of the last reply, or of the request that waits for one. Events and pings do not count. */
    private long waitsSince;

    private long deafUntil;
    private int requests;
    private int names;
    private int deleted;

    /** The value of this connection's own znode after the last answered write; null if it does not exist. */
    private @Nullable Bytes value;

    GreedyClient(World world, OverloadWorkload memory, int number, SplittableRandom random) {
        this.world = world;
        this.memory = memory;
        this.number = number;
        this.random = random;
        this.connection = new ClientConnection(world, this, this);
    }

    void act() {
        world.timeline().after(1 + random.nextLong(40 * MILLISECOND), this::act);
        SimServer node = connection.server();
        if (node == null) {
            if (!memory.isHealed() && random.nextInt(10) == 0) {
                connect();
            }
            return;
        }
        if (world.now() >= deafUntil) {
            read();
        }
        // Faults can hold a request for any time, so the wait begins again when they end.
        if (world.now() - Math.max(waitsSince, memory.healedAt()) > PATIENCE_NANOS) {
            giveUp(node);
        } else if (connection.isConnected() && connection.pending() == 0) {
            if (memory.isHealed()) {
                send(new ClientRequest.CloseSession());
            } else if (random.nextInt(8) == 0) {
                sendBurst();
            }
        }
    }

    /** Returns true if a request from the time of the faults is still waiting for its reply. */
    boolean waitsSinceFaults() {
        return connection.isConnected() && connection.pending() > 0 && waitsSince < memory.healedAt();
    }

    private void giveUp(SimServer node) {
        // The usual clients of a server show if it works.
        boolean servesOthers = world.clients().stream().anyMatch(client -> client.isServedBy(node));
        if (memory.isHealed() && connection.isConnected() && servesOthers) {
            throw new ViolationException(node + " has forgotten " + connection.pending() + " requests of " + this);
        }
        connection.disconnect("no replies");
    }

    private void connect() {
        SimServer node = world.nodes().get(random.nextInt(world.nodes().size()));
        sockets = memory.socketsOf(node);
        waitsSince = world.now();
        connection.connect(node);
    }

    private String own() {
        return "/g" + connection.connection();
    }

    private void sendBurst() {
        Bytes own = SimRequests.bytes(own());
        if (value == null) {
            write(SimRequests.create(own(), text(), CreateMode.EPHEMERAL));
        }
        int kind = random.nextInt(7);
        for (int i = 0; i < BURST; i++) {
            switch (kind) {
                case 0 -> write(SimRequests.create("/f" + number + "-" + names++, text(), CreateMode.EPHEMERAL));
                case 1 -> write(SimRequests.delete("/f" + number + "-" + (deleted < names ? deleted++ : 0)));
                case 2 -> watchMissingZnodes();
                case 3 ->
                    send(new ClientRequest.MultiRead(
                            Collections.nCopies(1 + random.nextInt(4), new ClientRequest.GetData(own, false))));
                default -> {
                    if (random.nextInt(5) == 0) {
                        write(SimRequests.setData(own(), text(), -1));
                    } else {
                        send(new ClientRequest.GetData(own, false));
                    }
                }
            }
        }
        if (random.nextInt(6) == 0) {
            send(new ClientRequest.AddWatch(SimRequests.bytes("/"), true));
        }
        if (random.nextInt(4) == 0) {
            deafUntil = world.now() + random.nextLong(4_000 * MILLISECOND);
        }
    }

    private void watchMissingZnodes() {
        for (int i = 0; i < 4; i++) {
            send(new ClientRequest.Exists(SimRequests.bytes("/w" + random.nextInt(1_000)), true));
        }
    }

    private String text() {
        return requests + "x".repeat(random.nextInt(MAX_VALUE_BYTES - 10));
    }

    private void write(Request request) {
        send(new ClientRequest.Write(request));
    }

    private void send(ClientRequest request) {
        if (connection.pending() == 0) {
            waitsSince = world.now();
        }
        requests++;
        connection.send(request, reply -> {
            waitsSince = world.now();
            if (reply.error() == ErrorCode.OK.code()) {
                onSuccess(request, reply);
            }
        });
    }

    private void read() {
        if (sockets != null && !unread.isEmpty()) {
            sockets.read(connection.connection());
            unread.removeFirst().run();
        }
    }

    private void onSuccess(ClientRequest request, ReplyDecoder reply) throws MalformedBytesException {
        if (request instanceof ClientRequest.GetData) {
            world.count("large read");
            Bytes found = reply.readBuffer();
            if (found == null || !Objects.equals(found, value)) {
                throw new ViolationException(
                        this + " did not read the value of its last write in request " + reply.xid());
            }
        } else if (request instanceof ClientRequest.Write write) {
            if (write.request() instanceof Request.SetData set) {
                value = set.data();
            } else if (write.request() instanceof Request.Create create
                    && create.path().equals(SimRequests.bytes(own()))) {
                value = create.data();
            }
        }
    }

    @Override
    public void toServer(Runnable arrival) {
        arrival.run();
    }

    @Override
    public void toClient(Bytes frames, Runnable arrival) {
        Objects.requireNonNull(sockets).write(connection.connection(), frames);
        unread.addLast(arrival);
    }

    /** The server drops the bytes that wait in its socket. */
    @Override
    public void closeToClient(Runnable arrival) {
        arrival.run();
    }

    @Override
    public int sessionMillis() {
        return TIMEOUT_MILLIS;
    }

    @Override
    public void onDisconnected() {
        Objects.requireNonNull(sockets).close(connection.connection());
        unread.clear();
        connection.forgetSession();
        value = null;
    }

    @Override
    public String toString() {
        return "greedy client " + number;
    }
}
