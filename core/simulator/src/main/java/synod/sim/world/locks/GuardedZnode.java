package synod.sim.world.locks;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.CloseReason;
import synod.service.zookeeper.tree.FencePaths;
import synod.sim.host.SimConnection;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimRequests;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.Identity;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.RequestEncoder;

/**
 * A znode below a guard, with a ZooKeeper session through which holders write it. It checks the replies: a holder never writes again
 * after another one, and nobody writes after the release of the lock or without a check.
 */
final class GuardedZnode implements SimConnection {
    private static final long TIMEOUT_NANOS = 1_500_000_000L;
    private static final int SESSION_MILLIS = 4_000;
    private static final String PATH = "/guarded";
    private static final Bytes FENCE = FencePaths.of(LockHolder.LOCK);
    private static final Request WRITE = SimRequests.setData(PATH, "", -1);

    private final World world;
    private final SplittableRandom random;
    private final TreeMap<Integer, ReplyHandler> calls = new TreeMap<>();

    /** The holder of each accepted write, by its zxid. */
    private final TreeMap<Long, Long> writers = new TreeMap<>();

    private @Nullable SimServer node;
    private long connection;
    private boolean isConnected;
    private long heardAt;
    private int lastXid;

    GuardedZnode(World world, SplittableRandom random) {
        this.world = world;
        this.random = random;
    }

    /** Keeps a session. Also tries what must fail: a write without a check, and the deletion of the fence. */
    void run() {
        world.timeline().after(random.nextLong(TIMEOUT_NANOS / 2), this::run);
        if (node == null || world.now() - heardAt > TIMEOUT_NANOS) {
            connect();
        } else if (random.nextBoolean()) {
            send(new Request.Delete(FENCE, -1), ReplyHandler.NONE);
        } else {
            send(WRITE, reply -> {
                if (reply.error() == 0) {
                    throw new ViolationException("a guarded znode accepts a write without a check");
                }
            });
        }
    }

    private void connect() {
        if (node != null) {
            node.disconnect(connection);
        }
        onClosed("no replies");
        long current = world.nextConnection();
        connection = current;
        SimServer next = world.nodes().get(random.nextInt(world.nodes().size()));
        if (next.attach(this)) {
            node = next;
            heardAt = world.now();
            next.toNode(running ->
                    running.onClientConnected(current, SimServer.CLIENT_ADDRESS, List.of(Identity.of("super", ""))));
            transmit(out ->
                    RequestEncoder.connect(out, new ConnectRequest(0, 0, SESSION_MILLIS, 0, Bytes.EMPTY, false, true)));
        }
    }

    private void onConnected() {
        isConnected = true;
        send(SimRequests.create("/synod", "", CreateMode.PERSISTENT), ReplyHandler.NONE);
        send(
                new Request.Multi(List.of(
                        SimRequests.create(PATH, "", CreateMode.PERSISTENT),
                        SimRequests.create("/synod/guards", "", CreateMode.PERSISTENT),
                        SimRequests.create("/synod/guards" + PATH, "/lock", CreateMode.PERSISTENT))),
                ReplyHandler.NONE);
    }

    /**
     * Sends a write of a holder, if there is a connection.
     *
     * @param holder the number of the acquisition; later ones have higher numbers
     * @param isLate true if the holder is known to have released or lost the lock
     */
    void write(long holder, int version, boolean isLate) {
        send(new Request.Multi(List.of(new Request.Check(FENCE, version), WRITE)), reply -> {
            boolean isAccepted =
                    reply.error() == 0 && reply.readMulti().stream().allMatch(part -> part.error() == 0);
            world.count(isAccepted ? "guarded write accepted" : "guarded write refused");
            if (isAccepted) {
                Map.Entry<Long, Long> before = writers.lowerEntry(reply.zxid());
                if (isLate || (before != null && before.getValue() > holder)) {
                    throw new ViolationException(
                            "a guarded znode accepts a write of a former holder, version " + version);
                }
                writers.put(reply.zxid(), holder);
            }
        });
    }

    private void send(Request request, ReplyHandler handler) {
        if (isConnected) {
            calls.put(++lastXid, handler);
            transmit(out -> RequestEncoder.encode(out, lastXid, new ClientRequest.Write(request)));
        }
    }

    private void transmit(Consumer<ByteWriter> frame) {
        ByteWriter out = new ByteWriter(128);
        frame.accept(out);
        if (node != null) {
            node.frame(connection, out.toBytes().slice(Integer.BYTES, out.length() - Integer.BYTES));
        }
    }

    @Override
    public void receive(Bytes frames, long from) {
        heardAt = world.now();
        ByteReader in = new ByteReader(frames);
        try {
            while (in.remaining() > 0) {
                Bytes frame = in.readSized();
                if (isConnected) {
                    ReplyDecoder reply = new ReplyDecoder();
                    reply.wrap(frame);
                    Objects.requireNonNullElse(calls.remove(reply.xid()), ReplyHandler.NONE)
                            .onReply(reply);
                } else if (ConnectReply.decode(frame).isGranted()) {
                    onConnected();
                }
            }
        } catch (MalformedBytesException e) {
            throw new ViolationException("a reply about a guarded znode cannot be read: " + e.getMessage());
        }
    }

    @Override
    public long connection() {
        return connection;
    }

    @Override
    public void closedByServer(long from, CloseReason reason) {
        onClosed(reason.text());
    }

    @Override
    public void onClosed(String why) {
        node = null;
        isConnected = false;
        calls.clear();
    }
}
