package synod.service.locks.master;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.Note;
import synod.kernel.Turn;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.replica.log.CommandLog;
import synod.replica.log.ReadBarrier;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockFences;
import synod.service.locks.state.LockHold.Mode;
import synod.service.locks.state.LockTable;
import synod.tree.Paths;

/**
 * One server with the lock service and a log of its own. It applies each command at the end of the step that submits it, unless the log
 * is stalled.
 */
final class LockServer implements CommandLog, Turn, ClientPort, LockFences {
    static final long SECOND = 1_000_000_000L;
    static final Bytes OPEN = LockRequest.openSession(12_000, Bytes.EMPTY);
    static final Bytes ROOT = LockRequest.read(Paths.ROOT, 0);

    private record Submitted(long waiter, Bytes command) {}

    final LockTable table = new LockTable(this);
    final LockClients clients;
    final List<Bytes> requiredSchemes = new ArrayList<>();
    final List<Note> notes = new ArrayList<>();
    final List<CloseReason> closed = new ArrayList<>();
    private final ArrayDeque<LockReply> replies = new ArrayDeque<>();
    private final ArrayDeque<Submitted> submitted = new ArrayDeque<>();
    private final ArrayDeque<Long> readers = new ArrayDeque<>();
    private final ByteWriter buffer = new ByteWriter(256);
    private long now = SECOND;
    private long leadership;
    private long slot;
    private long waiter;
    private long lastCall;
    private int fence = -1;
    boolean isFollowed = true;
    boolean isLogStalled;
    int level = FeatureLevel.FIRST;

    LockServer() {
        this(1L << 30);
    }

    LockServer(long masterBytes) {
        clients = new LockClients(table, this, this, masterBytes, requiredSchemes, false, () -> 0);
        clients.advance(now, 0);
        clients.onConnected(1, Paths.of("127.0.0.1"), List.of());
    }

    /** Begins a leadership of this server. */
    void lead() {
        leadership++;
        clients.onLeading(true);
        table.onLeadership(this);
        settle();
        tick(0);
    }

    /** Lets time pass in small steps. */
    void tick(long nanos) {
        long end = now + nanos;
        do {
            now = Math.min(end, now + SECOND / 10);
            clients.advance(now, 0);
            clients.measureLeader(isFollowed);
            clients.onTick(isFollowed);
            settle();
        } while (now < end);
    }

    /** Applies the submitted commands and answers the reads, until nothing is left. */
    void settle() {
        while ((!isLogStalled && !submitted.isEmpty()) || !readers.isEmpty()) {
            while (!isLogStalled && !submitted.isEmpty()) {
                Submitted next = submitted.removeFirst();
                slot++;
                waiter = next.waiter();
                try {
                    table.apply(this, new ByteReader(next.command()));
                } catch (MalformedBytesException e) {
                    throw new AssertionError(e);
                }
                waiter = 0;
            }
            while (!readers.isEmpty()) {
                clients.onReadable(readers.removeFirst());
            }
        }
    }

    /** Sends a request without waiting for its reply. */
    void send(LockOperation operation, long session, long key, Bytes fields) {
        clients.onRequest(1, new LockRequest(operation, session, key, leadership, fields).encode(++lastCall));
        settle();
        if (clients.deadline() == 0) {
            clients.onTick(isFollowed);
            settle();
        }
    }

    LockReply call(LockOperation operation, long session, long key, Bytes fields) {
        replies.clear();
        send(operation, session, key, fields);
        return reply();
    }

    LockReply reply() {
        if (replies.isEmpty()) {
            throw new AssertionError("there is no reply");
        }
        return replies.removeFirst();
    }

    long lastCall() {
        return lastCall;
    }

    boolean hasReply() {
        return !replies.isEmpty();
    }

    /** Opens a session with the key 7. */
    long open() {
        return call(LockOperation.OPEN_SESSION, 0, 7, OPEN).value();
    }

    LockReply command(long session, LockCommand command) {
        return call(LockOperation.COMMAND, session, 7, LockRequest.command(command));
    }

    /** Asks for a lock without waiting for the reply. */
    void acquire(long session, long handle, long instance, long limitMillis) {
        LockCommand.Acquire acquire =
                new LockCommand.Acquire(session, handle, instance, Mode.EXCLUSIVE, true, 5_000, false);
        send(LockOperation.ACQUIRE, session, 7, LockRequest.acquire(acquire, limitMillis));
    }

    /** Returns the state of a node, and sends the wishes for its cache. */
    LockReply.NodeState read(long session, String path, int wishes) {
        try {
            return call(LockOperation.READ, session, 7, LockRequest.read(Paths.of(path), wishes))
                    .readNode();
        } catch (MalformedBytesException e) {
            throw new AssertionError(e);
        }
    }

    void keepAlive(long session, long acknowledged, long... used) {
        send(
                LockOperation.KEEP_ALIVE,
                session,
                7,
                LockRequest.keepAlive(acknowledged, LongStream.of(used).boxed().toList(), null, false));
    }

    /** Returns the number of commands that the log has got. */
    long commands() {
        return slot + submitted.size();
    }

    @Override
    public void onChange(Bytes lock, boolean isHeld, boolean isWanted, long timeMillis) {
        fence += fence >= 0 ? 1 : isWanted ? 2 : 0;
    }

    @Override
    public int version(Bytes lock) {
        return fence;
    }

    @Override
    public ByteWriter begin() {
        buffer.reset();
        return buffer;
    }

    @Override
    public void submit(long newWaiter) {
        submitted.addLast(new Submitted(newWaiter, buffer.toBytes()));
    }

    @Override
    public long waiter() {
        return waiter;
    }

    @Override
    public Turn turn() {
        return this;
    }

    @Override
    public ReadBarrier awaitRead(long reader) {
        readers.addLast(reader);
        return new ReadBarrier(() -> slot);
    }

    @Override
    public long slot() {
        return slot;
    }

    @Override
    public long timeMillis() {
        return 0;
    }

    @Override
    public long leadership() {
        return leadership;
    }

    @Override
    public int featureLevel() {
        return level;
    }

    @Override
    public void reply(long connection, byte[] array, int offset, int length) {
        try {
            replies.addLast(LockReply.decode(Bytes.copyOf(array, offset, length)));
        } catch (MalformedBytesException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close(long connection, CloseReason reason) {
        closed.add(reason);
    }

    @Override
    public void logIn(long connection, Bytes token) {
        throw new AssertionError("locks have no logins");
    }

    @Override
    public void setReading(long connection, boolean on) {
        throw new AssertionError("locks do not stop reading");
    }

    @Override
    public void note(Note note) {
        notes.add(note);
    }
}
