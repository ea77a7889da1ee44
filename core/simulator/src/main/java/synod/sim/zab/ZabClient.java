package synod.sim.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.CloseReason;
import synod.replica.migration.SwitchRule;
import synod.sim.host.SimConnection;
import synod.sim.host.SimServer;
import synod.sim.host.Timeline;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.RequestEncoder;
import synod.wire.zookeeper.Xid;
import synod.zab.Zxid;

/**
 * Client that creates one znode after the other, the first one as an ephemeral of its session. It keeps its session when it
 * moves to another server.
 */
final class ZabClient implements SimConnection {
    private static final long MILLISECOND = 1_000_000L;
    private static final long MAX_DELAY_NANOS = 3 * MILLISECOND;
    private static final int TIMEOUT_MILLIS = 8_000;

    final int number;

    /** The znodes whose creation was acknowledged. */
    final List<Bytes> acknowledged = new ArrayList<>();

    /** The ephemeral znode; null if the present session has none. */
    @Nullable
    Bytes ephemeral;

    private final ZabWorld world;
    private final Timeline timeline;
    private final SplittableRandom random;
    private @Nullable SimServer server;
    private long connection;
    private @Nullable Bytes pending;
    private boolean isPendingEphemeral;
    private boolean isConnected;
    private long session;
    private long lastZxid;
    private Bytes password = Bytes.wrap(new byte[16]);
    private int names;
    private int sessions;

    ZabClient(ZabWorld world, Timeline timeline, int number, SplittableRandom random) {
        this.world = world;
        this.timeline = timeline;
        this.number = number;
        this.random = random;
    }

    /** Returns the number of sessions that this client has had. */
    int sessions() {
        return sessions;
    }

    /** Connects to a random server that serves clients. */
    void connect() {
        SimServer next = world.anyServer();
        if (!next.isServing()) {
            timeline.after(50 * MILLISECOND, this::connect);
            return;
        }
        server = next;
        connection = timeline.nextConnection();
        next.connect(this);
        send(0, greeting());
    }

    private void send(long pauseNanos, Bytes frame) {
        SimServer to = server;
        long over = connection;
        timeline.after(pauseNanos + random.nextLong(MAX_DELAY_NANOS), () -> {
            if (to != null && server == to && connection == over) {
                to.frame(over, frame);
            }
        });
    }

    @Override
    public long connection() {
        return connection;
    }

    @Override
    public void receive(Bytes frames, long over) {
        timeline.after(random.nextLong(MAX_DELAY_NANOS), () -> {
            Bytes next = over == connection ? onReply(frames) : null;
            if (next != null && !world.isQuiet()) {
                send(world.isHealthy() ? 250 * MILLISECOND : random.nextLong(50 * MILLISECOND), next);
            }
        });
    }

    @Override
    public void closedByServer(long over, CloseReason reason) {
        onClosed(reason.toString());
    }

    /** The replies that are on their way arrive before the next connection. */
    @Override
    public void onClosed(String why) {
        server = null;
        timeline.after(MAX_DELAY_NANOS + MILLISECOND, this::connect);
    }

    /** Returns the first frame of a new connection, without its length. */
    private Bytes greeting() {
        isConnected = false;
        pending = null;
        ByteWriter out = new ByteWriter(64);
        RequestEncoder.connect(out, new ConnectRequest(0, lastZxid, TIMEOUT_MILLIS, session, password, false, false));
        return withoutLength(out);
    }

    private static Bytes withoutLength(ByteWriter out) {
        Bytes frame = out.toBytes();
        return frame.slice(Integer.BYTES, frame.length() - Integer.BYTES).compact();
    }

    /** Takes replies. Returns the next request, or null if there is none. */
    private @Nullable Bytes onReply(Bytes frames) {
        try {
            ByteReader in = new ByteReader(frames);
            while (in.remaining() > 0) {
                ByteReader frame = new ByteReader(in.readSized());
                if (isConnected) {
                    onResult(frame);
                } else if (!onSession(frame)) {
                    return null;
                }
            }
        } catch (MalformedBytesException e) {
            throw new IllegalStateException("a reply is malformed", e);
        }
        return pending == null ? next() : null;
    }

    private boolean onSession(ByteReader frame) throws MalformedBytesException {
        frame.readInt();
        int timeoutMillis = frame.readInt();
        long given = frame.readLong();
        Bytes secret = frame.readSized();
        if (timeoutMillis == 0) {
            // The session has ended. The next connection begins a new one.
            session = 0;
            ephemeral = null;
            return false;
        }
        sessions += given == session ? 0 : 1;
        session = given;
        password = secret.compact();
        isConnected = true;
        return true;
    }

    private void onResult(ByteReader frame) throws MalformedBytesException {
        if (frame.readInt() == Xid.PING) {
            return;
        }
        long zxid = frame.readLong();
        int error = frame.readInt();
        if (error == ErrorCode.OK.code()) {
            if (zxid <= lastZxid) {
                throw SwitchRule.ZXIDS_GROW.broken(
                        "client " + number + " sees " + Zxid.text(zxid) + " after " + Zxid.text(lastZxid));
            }
            lastZxid = zxid;
        }
        Bytes created = pending;
        if (error == ErrorCode.OK.code() && created != null) {
            if (isPendingEphemeral) {
                ephemeral = created;
            } else {
                acknowledged.add(created);
            }
        }
        pending = null;
    }

    private Bytes next() {
        names++;
        Bytes path = Paths.of("/c" + number + "-" + names);
        isPendingEphemeral = ephemeral == null;
        CreateMode mode = isPendingEphemeral ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT;
        pending = path;
        ByteWriter out = new ByteWriter(128);
        Request create = new Request.Create(path, Bytes.EMPTY, Acl.OPEN, mode, false);
        RequestEncoder.encode(out, names, new ClientRequest.Write(create));
        return withoutLength(out);
    }
}
