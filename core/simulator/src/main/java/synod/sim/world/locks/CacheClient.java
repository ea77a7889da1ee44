package synod.sim.world.locks;

import java.util.List;
import java.util.SplittableRandom;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.locks.master.LockEventKind;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockReply;
import synod.service.locks.master.LockRequest;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockStatus;
import synod.sim.host.ViolationException;
import synod.sim.world.World;
import synod.tree.Paths;

/** A client that reads and writes one file of the lock service, and keeps it in a cache. */
final class CacheClient implements LockConnection.Owner {
    private static final Bytes FILE = Paths.of("/file");
    private static final long MILLISECOND = 1_000_000L;
    private static final long NOTHING = -1;

    private final LockWorkload locks;
    private final World world;
    private final SplittableRandom random;
    private final LockConnection connection;
    private long instance;

    /** The generation of the content in the cache, or {@link #NOTHING}. */
    private long cached = NOTHING;

    /** Counts everything that can make the reply to an earlier read stale. */
    private long changes;

    CacheClient(LockWorkload locks, World world, SplittableRandom random) {
        this.locks = locks;
        this.world = world;
        this.random = random;
        this.connection = new LockConnection(world, random, this);
    }

    void connect() {
        connection.connect();
        world.timeline().after(random.nextLong(50 * MILLISECOND), this::readCache);
    }

    private void readCache() {
        if (cached != NOTHING && connection.isSafe()) {
            locks.onRead(cached, locks.completedWrite(), "from a cache");
            world.count("file read from a cache");
        }
        world.timeline().after(random.nextLong(50 * MILLISECOND), this::readCache);
    }

    private void drop() {
        cached = NOTHING;
        changes++;
    }

    @Override
    public void proceed() {
        if (instance == 0 || (cached == NOTHING && random.nextInt(4) > 0)) {
            read();
        } else if (random.nextInt(8) == 0) {
            write();
        } else {
            connection.later(random.nextLong(200 * MILLISECOND), connection::proceed);
        }
    }

    private void read() {
        long before = changes;
        long completed = locks.completedWrite();
        connection.request(LockOperation.READ, LockRequest.read(FILE, LockRequest.CACHE), 0, reply -> {
            if (reply.status() == LockStatus.READ_ONLY || reply.status() == LockStatus.TOO_MANY) {
                connection.later(random.nextLong(200 * MILLISECOND), connection::proceed);
                return;
            }
            LockReply.NodeState state = state(reply);
            LockNode file = state.node();
            if (file == null) {
                create();
                return;
            }
            if (LockNode.checksum(file.content()) != file.checksum()) {
                throw new ViolationException("the content of a file does not match its checksum");
            }
            instance = file.instance();
            locks.onRead(file.contentGeneration(), completed, "from the master");
            if (state.mayCache() && changes == before) {
                cached = file.contentGeneration();
            }
            connection.later(random.nextLong(200 * MILLISECOND), connection::proceed);
        });
    }

    private static LockReply.NodeState state(LockReply reply) {
        try {
            return reply.readNode();
        } catch (MalformedBytesException e) {
            throw LockConnection.unreadable(e);
        }
    }

    private void create() {
        LockCommand create = new LockCommand.Create(connection.session(), FILE, false, false, Bytes.EMPTY, null);
        connection.request(LockOperation.COMMAND, LockRequest.command(create), 0, reply -> connection.proceed());
    }

    private void write() {
        LockCommand write =
                new LockCommand.SetContent(connection.session(), instance, Paths.of("x"), LockCommand.ANY_GENERATION);
        connection.request(LockOperation.COMMAND, LockRequest.command(write), LockConnection.LEASE_MILLIS, reply -> {
            if (reply.status() == LockStatus.OK) {
                locks.onWritten(reply.value());
            }
            connection.later(random.nextLong(200 * MILLISECOND), connection::proceed);
        });
    }

    @Override
    public List<LockRequest.Handle> handles() {
        return List.of();
    }

    @Override
    public void onEvent(LockReply.Event event) {
        if (event.kind() != LockEventKind.CHANGED) {
            drop();
        }
    }

    @Override
    public void onSessionLost() {
        drop();
    }
}
