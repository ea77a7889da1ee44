package synod.sim.world.zookeeper;

import java.util.List;
import java.util.SplittableRandom;
import synod.kernel.MalformedBytesException;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientRoute;
import synod.sim.world.SimRequests;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyDecoder;

/** Writes, reads and watches one znode, and accepts a read-only server. It checks guarantees 6 to 8, which hold in that mode too. */
final class ReadOnlyClient implements ClientConnection.User {
    private static final long MILLISECOND = 1_000_000L;
    private static final String PATH = "/read-only";
    private static final int MISSING = -1;

    private final World world;
    private final int number;
    private final ValueLedger ledger;
    private final SplittableRandom random;
    private final ClientConnection connection;
    private List<SimServer> servers;

    /** The newest version that this session has seen. */
    private int newest = MISSING;

    /** The version of the read whose watch has not fired on this connection. */
    private int watched = MISSING;

    private boolean hasRead;
    private boolean wasRefused;
    private boolean isStopped;

    ReadOnlyClient(World world, int number, ValueLedger ledger, SplittableRandom random) {
        this.world = world;
        this.number = number;
        this.ledger = ledger;
        this.random = random;
        this.servers = world.nodes();
        this.connection = new ClientConnection(
                world, this, ClientRoute.delayed(world.timeline(), () -> random.nextLong(MILLISECOND)));
    }

    /** Starts again with a new session, and knows only this server. */
    void restartAt(SimServer server) {
        connection.disconnect("restart");
        connection.forgetSession();
        servers = List.of(server);
        newest = MISSING;
        hasRead = false;
        wasRefused = false;
    }

    void stop() {
        isStopped = true;
        connection.disconnect("end of the workload");
    }

    boolean hasUsedReadOnlyMode() {
        return hasRead && wasRefused;
    }

    boolean isWritable() {
        return connection.isConnected() && !connection.isReadOnly();
    }

    void act() {
        if (isStopped) {
            return;
        }
        world.timeline().after(random.nextLong(20 * MILLISECOND, 300 * MILLISECOND), this::act);
        if (!connection.keepAlive(servers, random) || connection.pending() > 1) {
            return;
        }
        switch (random.nextInt(8)) {
            // A library keeps looking for a server that takes writes. The next one can be further behind.
            case 0 -> {
                if (connection.isReadOnly() && servers.size() > 1) {
                    connection.disconnect("search for a writable server");
                }
            }
            case 1 -> connection.send(new ClientRequest.Sync(SimRequests.bytes(PATH)), this::checkRefusal);
            case 2, 3 -> write();
            default -> connection.send(new ClientRequest.GetData(SimRequests.bytes(PATH), true), this::onRead);
        }
    }

    private void write() {
        String value = ledger.nextValue();
        boolean creates = newest == MISSING;
        ClientRequest request = new ClientRequest.Write(
                creates
                        ? SimRequests.create(PATH, value, CreateMode.PERSISTENT)
                        : SimRequests.setData(PATH, value, -1));
        connection.send(request, reply -> {
            checkRefusal(reply);
            if (reply.error() == ErrorCode.NOT_READ_ONLY.code()) {
                wasRefused |= connection.isReadOnly();
                ledger.onRefused(value);
            } else if (reply.error() == 0) {
                int version = creates ? 0 : reply.readStat().version();
                ledger.onSeen(version, value);
                onVersion(version);
            }
        });
    }

    private void checkRefusal(ReplyDecoder reply) {
        if (connection.isReadOnly() && reply.error() != ErrorCode.NOT_READ_ONLY.code()) {
            throw new ViolationException(
                    this + " gets error " + reply.error() + " for a write or sync at a read-only server");
        }
    }

    private void onRead(ReplyDecoder reply) throws MalformedBytesException {
        if (reply.error() == 0) {
            String value = reply.readString();
            int version = reply.readStat().version();
            ledger.onSeen(version, value);
            onVersion(version);
            watched = version;
        } else if (reply.error() == ErrorCode.NO_NODE.code()) {
            onVersion(MISSING);
        } else {
            return;
        }
        if (connection.isReadOnly()) {
            hasRead = true;
            world.judge(Check.READ_ONLY);
        }
    }

    private void onVersion(int version) {
        if (version < newest) {
            throw new ViolationException(this + " sees version " + version + " after " + newest);
        }
        if (watched != MISSING && version != watched) {
            throw new ViolationException(this + " sees version " + version + " before the event of its watch");
        }
        newest = version;
    }

    @Override
    public int sessionMillis() {
        return 3_000;
    }

    @Override
    public boolean acceptsReadOnly() {
        return true;
    }

    @Override
    public void onEvent(long zxid, int type, String path) {
        watched = MISSING;
    }

    @Override
    public void onDisconnected() {
        watched = MISSING;
    }

    @Override
    public void onSessionEnded(long session) {
        newest = MISSING;
    }

    @Override
    public String toString() {
        return "read-only client " + number;
    }
}
