package synod.service.locks.master;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.replica.log.ClientPort;
import synod.service.locks.state.LockHold;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockRights;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockStateCodec;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.LockTable;

/** Writes the replies to clients. {@link LockReply} has the layout. */
final class LockAnswers {
    /** A list of locks ends after this many bytes. The client asks for the rest. */
    private static final int LIST_BYTES = 512 * 1024;

    private final ClientPort port;
    private ByteWriter out = new ByteWriter(256);

    /** The leadership of this server as the master; 0 if it is not the master. */
    private long epoch;

    private final long[] replies = new long[LockStatus.values().length];
    private long grants;

    LockAnswers(ClientPort port) {
        this.port = port;
    }

    /** Returns the number of replies for each status, in the order of its constants. */
    List<Long> replies() {
        List<Long> counts = new ArrayList<>();
        for (long count : replies) {
            counts.add(count);
        }
        return List.copyOf(counts);
    }

    long grants() {
        return grants;
    }

    void setEpoch(long newEpoch) {
        epoch = newEpoch;
    }

    void send(long connection, long call, LockStatus status, long value) {
        send(connection, call, status, value, fields -> {});
    }

    void send(LockCaller caller, LockStatus status, long value) {
        send(caller.connection(), caller.call(), status, value, fields -> {});
    }

    void send(LockCaller caller, LockStatus status, long value, Consumer<ByteWriter> fields) {
        send(caller.connection(), caller.call(), status, value, fields);
    }

    /**
     * Reports that a handle holds a lock.
     *
     * @param fence the version of its fence; -1 if there is none
     */
    void sendAcquired(long connection, long call, long generation, LockNode node, int fence) {
        grants++;
        send(connection, call, LockStatus.OK, generation, fields -> {
            fields.writeSized(node.path());
            fields.writeInt(fence);
        });
    }

    /** Answers the waiting KeepAlive of a session. */
    void sendLease(SessionLease lease, long nanos) {
        send(
                lease.keepAlive.connection,
                lease.keepAlive.call,
                LockStatus.OK,
                nanos,
                fields -> writeEvents(fields, lease));
    }

    @SuppressWarnings("EnumOrdinal") // The indexes are neither stored nor sent.
    private void send(long connection, long call, LockStatus status, long value, Consumer<ByteWriter> fields) {
        if (connection == 0) {
            return;
        }
        replies[status.ordinal()]++;
        out.reset();
        out.reserveInt();
        out.writeLong(call);
        out.writeByte(status.code());
        out.writeLong(epoch);
        out.writeLong(value);
        fields.accept(out);
        out.setInt(0, out.length() - Integer.BYTES);
        port.reply(connection, out.array(), 0, out.length());
        if (out.length() > 2 * LIST_BYTES) {
            out = new ByteWriter(256);
        }
    }

    private static void writeEvents(ByteWriter out, SessionLease lease) {
        out.writeInt(lease.events.size());
        for (SessionLease.Event event : lease.events) {
            out.writeLong(event.number());
            out.writeByte(event.kind().code());
            out.writeSized(event.path());
        }
    }

    static void writeNode(ByteWriter out, @Nullable LockNode node, boolean mayCache) {
        out.writeBoolean(mayCache);
        out.writeBoolean(node != null);
        if (node != null) {
            LockStateCodec.writeNode(out, node);
            out.writeSized(LockTable.content(node));
        }
    }

    static void writeChildren(
            ByteWriter out, LockTable table, LockSession reader, LockNode directory, boolean mayCache) {
        out.writeBoolean(mayCache);
        int at = out.reserveInt();
        int count = 0;
        for (LockNode child : table.children(directory)) {
            LockNode shown = LockRights.mayRead(table, reader, child) ? child : child.withoutContent();
            out.writeInt(shown.content().length());
            LockStateCodec.writeNode(out, shown);
            count++;
        }
        out.setInt(at, count);
    }

    /**
     * Writes the locks that are held, awaited or delayed, and the sessions of their clients.
     *
     * @param reader sees the locks of the nodes whose paths it may know
     * @param after the instance after which the list begins
     * @param leases return the remaining nanoseconds of each session's lease
     */
    static void writeLocks(ByteWriter out, LockTable table, LockSession reader, long after, LongUnaryOperator leases) {
        int nextAt = out.length();
        out.writeLong(0);
        int countAt = out.reserveInt();
        int count = 0;
        TreeMap<Long, LockSession> sessions = new TreeMap<>();
        for (LockNode node : table.nodesAfter(after)) {
            if (node.lock().isIdle() || !LockRights.maySee(table, reader, node)) {
                continue;
            }
            if (out.length() > LIST_BYTES) {
                break;
            }
            LockStateCodec.writeNode(out, node);
            out.setLong(nextAt, node.instance());
            count++;
            node.lock().holds().forEach(hold -> add(sessions, table, hold));
            node.lock().waiters().forEach(hold -> add(sessions, table, hold));
        }
        if (out.length() <= LIST_BYTES) {
            out.setLong(nextAt, 0);
        }
        out.setInt(countAt, count);
        out.writeInt(sessions.size());
        for (LockSession session : sessions.values()) {
            out.writeLong(session.id());
            out.writeLong(leases.applyAsLong(session.id()));
            out.writeSized(session.label());
            out.writeInt(session.principals().size());
            session.principals().forEach(out::writeSized);
        }
    }

    private static void add(Map<Long, LockSession> sessions, LockTable table, LockHold hold) {
        LockSession session = table.session(hold.session());
        if (session != null) {
            sessions.put(session.id(), session);
        }
    }
}
