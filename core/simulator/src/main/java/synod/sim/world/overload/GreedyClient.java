package synod.sim.world.overload;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.CloseReason;
import synod.sim.host.SimConnection;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.SimRequests;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.RequestEncoder;
import synod.wire.zookeeper.Xid;

/**
 * Client that sends bursts of large reads and writes, sets many watches, fills the tree, and reads slowly or not at all. Whatever
 * waits or is refused, its replies must come in order, and a read must return the value of the last write before it.
 */
final class GreedyClient implements SimConnection {
    static final int MAX_VALUE_BYTES = 1_500;

    private static final long MILLISECOND = 1_000_000L;
    private static final int BURST = 24;
    private static final int TIMEOUT_MILLIS = 8_000;

    /** Far longer than any pause of a client, or of a server without faults. */
    private static final long PATIENCE_NANOS = 20_000 * MILLISECOND;

    private record Call(int xid, ClientRequest request) {}

    private final World world;
    private final OverloadWorkload memory;
    private final int number;
    private final SplittableRandom random;
    private final ArrayDeque<Call> calls = new ArrayDeque<>();
    private @Nullable SimServer server;
    private @Nullable SlowSockets sockets;
    private long connection;
    private boolean hasSession;
    private long lastReceivedAt;
    private long deafUntil;
    private int lastXid;
    private int names;
    private int deleted;

    /** The value of this connection's own znode after the last answered write; null if it does not exist. */
    private @Nullable Bytes value;

    GreedyClient(World world, OverloadWorkload memory, int number, SplittableRandom random) {
        this.world = world;
        this.memory = memory;
        this.number = number;
        this.random = random;
    }

    @Override
    public long connection() {
        return connection;
    }

    void act() {
        world.timeline().after(1 + random.nextLong(40 * MILLISECOND), this::act);
        SimServer node = server;
        if (node == null) {
            if (!memory.isHealed() && random.nextInt(10) == 0) {
                connect();
            }
            return;
        }
        if (world.now() >= deafUntil) {
            read();
        }
        if (world.now() - lastReceivedAt > PATIENCE_NANOS) {
            giveUp(node);
        } else if (hasSession && calls.isEmpty() && server != null) {
            if (memory.isHealed()) {
                send(new ClientRequest.CloseSession());
            } else if (random.nextInt(8) == 0) {
                sendBurst();
            }
        }
    }

    private void giveUp(SimServer node) {
        // The usual clients of a server show if it works.
        boolean servesOthers = world.clients().stream().anyMatch(client -> client.isServedBy(node));
        if (memory.isHealed() && hasSession && servesOthers) {
            throw new ViolationException(node + " has forgotten " + calls.size() + " requests of " + this);
        }
        node.disconnect(connection);
        onClosed("no replies");
    }

    private void connect() {
        SimServer node = world.nodes().get(random.nextInt(world.nodes().size()));
        connection = world.nextConnection();
        if (node.attach(this)) {
            long id = connection;
            server = node;
            sockets = memory.socketsOf(node);
            lastReceivedAt = world.now();
            node.toNode(running -> running.onClientConnected(id, SimServer.CLIENT_ADDRESS, List.of()));
            ByteWriter out = new ByteWriter(64);
            RequestEncoder.connect(out, new ConnectRequest(0, 0, TIMEOUT_MILLIS, 0, Bytes.EMPTY, false, true));
            transmit(out);
        }
    }

    private String own() {
        return "/g" + connection;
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
        return lastXid + "x".repeat(random.nextInt(MAX_VALUE_BYTES - 10));
    }

    private void write(Request request) {
        send(new ClientRequest.Write(request));
    }

    private void send(ClientRequest request) {
        if (calls.isEmpty()) {
            lastReceivedAt = world.now();
        }
        calls.addLast(new Call(++lastXid, request));
        ByteWriter out = new ByteWriter(128);
        RequestEncoder.encode(out, lastXid, request);
        transmit(out);
    }

    private void transmit(ByteWriter frame) {
        if (server != null) {
            server.frame(connection, frame.toBytes().slice(Integer.BYTES, frame.length() - Integer.BYTES));
        }
    }

    @Override
    public void receive(Bytes frames, long over) {
        if (sockets != null && over == connection) {
            sockets.write(over, frames);
        }
    }

    private void read() {
        Bytes frames = sockets == null ? null : sockets.read(connection);
        try {
            for (ByteReader in = new ByteReader(frames == null ? Bytes.EMPTY : frames); in.remaining() > 0; ) {
                onFrame(in.readSized());
            }
        } catch (MalformedBytesException e) {
            throw new ViolationException(this + " cannot decode a reply: " + e.getMessage());
        }
    }

    private void onFrame(Bytes frame) throws MalformedBytesException {
        if (!hasSession) {
            hasSession = true;
            return;
        }
        ReplyDecoder reply = new ReplyDecoder();
        reply.wrap(frame);
        if (reply.xid() == Xid.NOTIFICATION || reply.xid() == Xid.PING) {
            return;
        }
        lastReceivedAt = world.now();
        Call call = calls.pollFirst();
        if (call == null || call.xid != reply.xid()) {
            throw new ViolationException(this + " got the reply " + reply.xid() + " out of order");
        }
        if (reply.error() == ErrorCode.OK.code()) {
            onSuccess(call.request, reply);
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
    public void closedByServer(long over, CloseReason reason) {
        if (over == connection) {
            onClosed(reason.toString());
        }
    }

    @Override
    public void onClosed(String why) {
        world.trace(null, this + " disconnected: " + why);
        if (sockets != null) {
            sockets.close(connection);
        }
        sockets = null;
        server = null;
        hasSession = false;
        value = null;
        calls.clear();
    }

    @Override
    public String toString() {
        return "greedy client " + number;
    }
}
