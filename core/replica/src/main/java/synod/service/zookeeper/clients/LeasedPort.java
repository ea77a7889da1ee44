package synod.service.zookeeper.clients;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import synod.kernel.Bytes;
import synod.kernel.LongMap;
import synod.kernel.Note;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.replica.log.ReplyBacklog;

/**
 * The last stage before the sockets. Each byte makes a client believe in its session for longer, so bytes pass only while the lease of the
 * session covers that, and while the state of this server is known to be recent. Other bytes wait for {@link SessionLeases}.
 */
final class LeasedPort implements ClientPort {
    /** The memory of one waiting write, beside its bytes. */
    private static final int WRITE_BYTES = 32;

    private static final class Waiting {
        final ClientState connection;
        final List<byte[]> writes = new ArrayList<>(0);
        long bytes;
        boolean hasOverflowed;

        /** True if the port has bytes that precede {@link #writes}. */
        boolean hasParked;

        Waiting(ClientState connection) {
            this.connection = connection;
        }
    }

    final SuspendAwareClock clock;

    private final ClientPort port;
    private final long limitBytes;
    private final LongMap<ClientState> bound = new LongMap<>();
    private final TreeMap<Long, Waiting> waiting = new TreeMap<>();
    private final Set<ClientState> blocked = new LinkedHashSet<>();
    private final Set<ClientState> postponing = new LinkedHashSet<>();
    private long bytes;
    private long recentUntil;
    private long now;

    /** @param limitBytes the bytes that may wait in the heap. Further ones join the backlog, whose limit {@link UnreadReplies} keeps */
    LeasedPort(ClientPort port, long limitBytes, long now) {
        this.port = port;
        this.limitBytes = limitBytes;
        this.clock = new SuspendAwareClock(now);
        this.recentUntil = now;
        this.now = now;
    }

    /** A connection serves a session from now on. */
    void bind(ClientState connection) {
        bound.put(connection.id, connection);
    }

    /** Sets the time, and returns the time that the monotonic clock has missed. */
    long advance(long newNow, long wallMillis) {
        now = newNow;
        return clock.advance(newNow, wallMillis);
    }

    /** Sets the time of the {@link #clock} at which the state becomes too old. */
    void setRecentUntil(long nanos) {
        recentUntil = nanos;
    }

    /** Returns true until the state becomes too old. */
    boolean isRecent() {
        return recentUntil - clock.nanos() > 0;
    }

    /** A local session owns no znode. A client of a read-only server knows that it cannot count on anything. */
    private boolean permits(ClientState connection) {
        long nanos = clock.nanos();
        return connection.isReadOnly
                || (recentUntil - nanos > 0 && (connection.isLocal || connection.sendsUntil - nanos > 0));
    }

    /** Returns true if a reply could leave now. Otherwise {@link #release} will return the connection. */
    boolean admitsReply(ClientState connection) {
        if (permits(connection)) {
            return true;
        }
        block(connection);
        return false;
    }

    private Waiting block(ClientState connection) {
        blocked.add(connection);
        return waiting.computeIfAbsent(connection.id, id -> new Waiting(connection));
    }

    /** Returns the connections whose output had to wait since the last call. */
    List<ClientState> takeBlocked() {
        return take(blocked);
    }

    /** Returns the connections that have got a watch event since the last call, and may therefore leave out a ping. */
    List<ClientState> takePostponing() {
        return take(postponing);
    }

    private static List<ClientState> take(Set<ClientState> connections) {
        if (connections.isEmpty()) {
            return List.of();
        }
        List<ClientState> all = List.copyOf(connections);
        connections.clear();
        return all;
    }

    /** Returns true if output of a connection waits. */
    boolean holds(ClientState connection) {
        return waiting.containsKey(connection.id);
    }

    /** Returns true if bytes of a connection were dropped for lack of memory. It must be closed. */
    boolean hasOverflowed(ClientState connection) {
        Waiting held = waiting.get(connection.id);
        return held != null && held.hasOverflowed;
    }

    /** Sends the bytes that may leave now, and returns their connections. The others count as blocked again. */
    List<ClientState> release() {
        List<ClientState> released = new ArrayList<>();
        for (Waiting held : List.copyOf(waiting.values())) {
            if (release(held.connection)) {
                released.add(held.connection);
            } else {
                blocked.add(held.connection);
            }
        }
        return released;
    }

    /** Sends the waiting bytes of one connection. Returns false if it has none, or if they must wait further. */
    boolean release(ClientState connection) {
        Waiting held = waiting.get(connection.id);
        if (held == null || !permits(connection) || held.hasOverflowed) {
            return false;
        }
        waiting.remove(connection.id);
        blocked.remove(connection);
        send(held);
        return true;
    }

    private void send(Waiting held) {
        ClientState connection = held.connection;
        if (held.hasParked || !held.writes.isEmpty()) {
            onOutput(connection);
        }
        port.resumeSending(connection.id);
        ReplyBacklog backlog = port.backlog();
        for (byte[] write = backlog.unpark(connection.id); write != null; write = backlog.unpark(connection.id)) {
            port.reply(connection.id, write, 0, write.length);
        }
        held.writes.forEach(write -> port.reply(connection.id, write, 0, write.length));
        connection.hasUnsentReply = connection.out != null && !connection.hasOnlyEvents;
        free(held);
    }

    private void onOutput(ClientState connection) {
        if (connection.hasUnsentReply) {
            connection.pings.onReply(now);
        } else if (connection.pings.onEvents(now) && !connection.isLocal && !connection.isReadOnly) {
            postponing.add(connection);
        }
        connection.hasUnsentReply = false;
    }

    /** The socket of a connection has room for more of its backlog. These bytes need a lease again, because they may have waited long. */
    void onDraining(ClientState connection) {
        connection.pings.onReply(now);
        if (admitsReply(connection)) {
            port.resumeSending(connection.id);
        }
    }

    private void free(Waiting held) {
        held.writes.clear();
        bytes -= held.bytes;
        held.bytes = 0;
    }

    @Override
    public void reply(long id, byte[] buffer, int offset, int length) {
        ClientState connection = bound.find(id);
        if (connection == null) {
            port.reply(id, buffer, offset, length);
        } else if (permits(connection) && (waiting.isEmpty() || !waiting.containsKey(id))) {
            onOutput(connection);
            port.reply(id, buffer, offset, length);
        } else {
            hold(block(connection), buffer, offset, length);
        }
    }

    private void hold(Waiting held, byte[] buffer, int offset, int length) {
        if (held.hasOverflowed) {
            return;
        }
        held.writes.add(Arrays.copyOfRange(buffer, offset, offset + length));
        held.bytes += length + WRITE_BYTES;
        bytes += length + WRITE_BYTES;
        if (bytes > limitBytes) {
            List<Waiting> largest = new ArrayList<>(waiting.values());
            largest.sort((one, other) -> Long.compare(other.bytes, one.bytes));
            for (int i = 0; bytes > limitBytes - limitBytes / 4; i++) {
                moveOutOfHeap(largest.get(i));
            }
        }
    }

    private void moveOutOfHeap(Waiting held) {
        if (held.writes.stream().allMatch(write -> port.backlog().park(held.connection.id, write))) {
            held.hasParked = true;
        } else {
            held.hasOverflowed = true;
            blocked.add(held.connection);
        }
        free(held);
    }

    @Override
    public void close(long id, CloseReason reason) {
        Waiting held = waiting.get(id);
        if (held != null && reason.hasFinalReply()) {
            send(held);
        }
        forget(id);
        port.close(id, reason);
    }

    /** A connection has ended. */
    void forget(long id) {
        bound.remove(id);
        Waiting held = waiting.remove(id);
        if (held != null) {
            blocked.remove(held.connection);
            free(held);
        }
    }

    @Override
    public void flushReplies() {
        port.flushReplies();
    }

    @Override
    public void logIn(long connection, Bytes token) {
        port.logIn(connection, token);
    }

    @Override
    public void setReading(long connection, boolean on) {
        port.setReading(connection, on);
    }

    @Override
    public ReplyBacklog backlog() {
        return port.backlog();
    }

    @Override
    public void note(Note note) {
        port.note(note);
    }
}
