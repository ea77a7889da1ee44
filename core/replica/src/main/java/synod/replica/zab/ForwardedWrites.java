package synod.replica.zab;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.kernel.Turn;
import synod.replica.log.CommandLog;
import synod.replica.log.ReadBarrier;
import synod.replica.log.Service;
import synod.replica.wire.quorum.ForwardedRequest;
import synod.replica.wire.quorum.QuorumPacket;
import synod.replica.wire.quorum.SessionPackets;
import synod.service.zookeeper.clients.SessionReport;
import synod.service.zookeeper.commands.OrderedTransactions;
import synod.service.zookeeper.commands.Writes;
import synod.service.zookeeper.session.Sessions;
import synod.tree.Identity;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.OrderedTransaction;
import synod.wire.zookeeper.TransactionCodec;
import synod.zab.Zxid;

/**
 * The way of this server's requests to the leader, and of their results back. The leader does not reply: it orders a
 * transaction with the session and the number of the request. The transactions of one server have the order of its requests.
 */
final class ForwardedWrites implements CommandLog, Writes, Turn {
    /**
     * @param waiter the connection that waits for the result; 0 if there is none
     * @param audited the write of a client, if this server audits it. The leader's transaction lacks its identities
     */
    private record Pending(
            long session,
            int cxid,
            long waiter,
            long bytes,
            WantedStats stats,
            @Nullable ForwardedRequest audited) {}

    /** @param bytes the memory that counts against the window; 0 for a packet that has no transaction as its result */
    private record Unsent(QuorumPacket packet, long bytes) {}

    /** @param barrier follows the question, so that the client sees the results of all writes that it has sent before */
    private record Attach(long session, int timeoutMillis, long waiter, ReadBarrier barrier) {}

    private record Answered(Attach attach, boolean isValid) {}

    private final SessionIds ids;
    private final Consumer<QuorumPacket> leader;
    private final boolean isAudited;
    private long windowBytes;

    /** Packets that wait until the leader has ordered earlier requests. The limit for requests of clients bounds them. */
    private final ArrayDeque<Unsent> unsent = new ArrayDeque<>();

    private long sentBytes;
    private long pendingBytes;
    private final Writes.Reader reader = new Writes.Reader();
    private final ByteWriter command = new ByteWriter(512);
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private final ArrayDeque<Attach> attaching = new ArrayDeque<>();
    private final ArrayDeque<Answered> answered = new ArrayDeque<>();

    /** Open questions for the end of the leader's history. The leader answers them in order. */
    private final ArrayDeque<ReadBarrier> asked = new ArrayDeque<>();

    /** The reports without a receipt. The leader answers them in order, or the connection ends. */
    private final ArrayDeque<SessionReport> reports = new ArrayDeque<>();

    private Sessions sessions;
    private @Nullable ReadBarrier open;

    /** The first connection that waits for {@link #open}. */
    private long openWaiter;

    private long waiter;
    private long submitter;
    private long zxid;
    private long timeMillis;

    /**
     * @param leader sends a packet to the leader, if there is a connection
     * @param windowBytes the limit for requests that are sent and have no result yet
     */
    ForwardedWrites(
            SessionIds ids, Sessions sessions, Consumer<QuorumPacket> leader, long windowBytes, boolean isAudited) {
        this.isAudited = isAudited;
        this.windowBytes = windowBytes;
        this.ids = ids;
        this.sessions = sessions;
        this.leader = leader;
    }

    /** Forgets all requests, because the connection to the leader has ended. */
    void reset(Sessions present) {
        sessions = present;
        pending.clear();
        unsent.clear();
        sentBytes = 0;
        pendingBytes = 0;
        attaching.clear();
        answered.clear();
        asked.clear();
        reports.clear();
        open = null;
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    @Override
    public long pendingBytes() {
        return pendingBytes;
    }

    // Requests of clients.

    @Override
    public ByteWriter begin() {
        command.reset();
        return command;
    }

    @Override
    public void submit(long forWaiter) {
        submitter = forWaiter;
        try {
            // Copy the bytes: the buffer is reused, and the connection may keep the packet for a while.
            reader.read(new ByteReader(command.toBytes()), this);
        } catch (MalformedBytesException e) {
            throw new InvariantViolationException("a command of this server cannot be read: " + e.getMessage());
        }
    }

    private void forward(long session, int cxid, int type, Bytes body, List<Identity> identities) {
        ForwardedRequest request = new ForwardedRequest(session, cxid, type, body, identities);
        QuorumPacket packet = request.packet();
        long bytes = ZabMemory.cost(packet);
        // Only the operations of clients have identities.
        ForwardedRequest audited = isAudited && !identities.isEmpty() ? request : null;
        pending.addLast(new Pending(session, cxid, submitter, bytes, WantedStats.of(type, body), audited));
        pendingBytes += bytes;
        send(packet, bytes);
    }

    private void send(QuorumPacket packet, long bytes) {
        unsent.addLast(new Unsent(packet, bytes));
        sendWhileThereIsRoom();
    }

    /** Sets the limit for requests that are sent and have no result yet. */
    void resizeWindow(long bytes) {
        windowBytes = bytes;
    }

    private void sendWhileThereIsRoom() {
        while (!unsent.isEmpty() && sentBytes < windowBytes) {
            Unsent next = unsent.removeFirst();
            sentBytes += next.bytes;
            leader.accept(next.packet);
        }
    }

    @Override
    public void operation(int xid, int type, long session, List<Identity> identities, Bytes body) {
        forward(session, xid, type, body, identities);
    }

    @Override
    public void createSession(int timeoutMillis) {
        startSession(ids.next(sessions), timeoutMillis);
    }

    @Override
    public void upgradeSession(long session, int timeoutMillis) {
        startSession(session, timeoutMillis);
    }

    private void startSession(long session, int timeoutMillis) {
        ByteWriter body = new ByteWriter(Integer.BYTES);
        body.writeInt(timeoutMillis);
        forward(session, 0, TransactionCodec.CREATE_SESSION, body.toBytes(), List.of());
    }

    @Override
    public void attachSession(long session, int timeoutMillis, Bytes password) {
        // Only the leader knows whether the session is about to end. A wrong password gets an id that no session has.
        long wanted = session != SessionPackets.RECEIPT && sessions.isPassword(session, password) ? session : 0;
        attaching.addLast(new Attach(wanted, timeoutMillis, submitter, openBarrier(submitter)));
        send(SessionPackets.revalidate(wanted, timeoutMillis), 0);
    }

    @Override
    public void closeSession(int xid, long session) {
        forward(session, xid, OpCode.CLOSE_SESSION, Bytes.EMPTY, List.of());
    }

    @Override
    public void expireSession(long session) {
        forward(session, 0, OpCode.CLOSE_SESSION, Bytes.EMPTY, List.of());
    }

    @Override
    public void removeExpired(Bytes path) {
        forward(0, 0, OpCode.DELETE_CONTAINER, path, List.of());
    }

    // Results.

    /** Applies a transaction. The connection that has asked for it is the waiter meanwhile. */
    void apply(OrderedTransaction next, OrderedTransactions state) {
        zxid = next.zxid();
        timeMillis = next.timeMillis();
        OrderedTransaction result = next;
        Pending first = pending.peekFirst();
        if (first != null && first.session == next.session() && first.cxid == next.cxid()) {
            pending.removeFirst();
            sentBytes -= first.bytes;
            pendingBytes -= first.bytes;
            waiter = first.waiter;
            result = first.stats.addTo(next);
            ForwardedRequest audited = first.audited;
            if (audited != null) {
                state.announce(audited.session(), audited.identities(), audited.type(), audited.body());
            }
        }
        state.apply(result);
        waiter = 0;
    }

    /** The leader has answered whether a session exists. */
    void onValidity(SessionPackets.Validity answer) {
        SessionReport report = answer.session() == SessionPackets.RECEIPT ? reports.pollFirst() : null;
        if (report != null) {
            report.onConfirmed();
            // The receipt has followed all earlier commits on the connection.
            report.onCaughtUp();
            return;
        }
        for (Iterator<Attach> each = attaching.iterator(); each.hasNext(); ) {
            Attach attach = each.next();
            if (attach.session == answer.session()) {
                each.remove();
                answered.addLast(new Answered(attach, answer.isValid()));
                return;
            }
        }
    }

    private void finish(Answered answer, OrderedTransactions state) {
        Attach attach = answer.attach;
        boolean isValid = answer.isValid && sessions.contains(attach.session);
        waiter = attach.waiter;
        state.attach(attach.session, attach.timeoutMillis, isValid);
        waiter = 0;
    }

    @Override
    public long waiter() {
        return waiter;
    }

    // Reads that need the newest state.

    @Override
    public ReadBarrier awaitRead(long forWaiter) {
        ReadBarrier barrier = openBarrier(forWaiter);
        barrier.await(Service.ZOOKEEPER, forWaiter);
        return barrier;
    }

    private ReadBarrier openBarrier(long forWaiter) {
        ReadBarrier barrier = open;
        if (barrier == null) {
            barrier = new ReadBarrier(() -> 0);
            open = barrier;
            openWaiter = forWaiter;
        }
        return barrier;
    }

    /**
     * Asks the leader about the barrier of this batch of inputs.
     *
     * @param sessionOf returns the session of a connection. The leader checks the session of each question
     */
    void endOfBatch(LongUnaryOperator sessionOf) {
        sendWhileThereIsRoom();
        ReadBarrier barrier = open;
        if (barrier != null) {
            open = null;
            asked.addLast(barrier);
            Bytes noPath = Bytes.wrap(new byte[Integer.BYTES]);
            long session = sessionOf.applyAsLong(openWaiter);
            send(new ForwardedRequest(session, 0, OpCode.SYNC, noPath, List.of()).packet(), 0);
        }
    }

    /** The leader has answered the oldest question. Everything that was committed before has arrived. */
    void onSynced(ReadBarrier.Receiver readable, OrderedTransactions state) {
        ReadBarrier barrier = asked.pollFirst();
        if (barrier != null) {
            barrier.confirm(0);
            barrier.forEachWaiting(readable);
        }
        while (!answered.isEmpty() && answered.getFirst().attach.barrier.isPassed()) {
            finish(answered.removeFirst(), state);
        }
    }

    // Signs of clients.

    /** Sends a report in the form of the answer to a ping. It does not wait behind the writes that have no room. */
    void report(SessionReport report) {
        ByteWriter out = new ByteWriter(64);
        for (long session : LongStream.concat(LongStream.of(report.sessions()), LongStream.of(report.refusedSessions()))
                .toArray()) {
            int timeoutMillis = sessions.timeoutMillis(session);
            if (timeoutMillis > 0) {
                out.writeLong(session);
                out.writeInt(timeoutMillis);
            }
        }
        if (out.length() > 0) {
            leader.accept(new QuorumPacket(SessionPackets.PING, 0, out.toBytes()));
        }
        reports.addLast(report);
        leader.accept(SessionPackets.revalidate(SessionPackets.RECEIPT, 0));
    }

    // Place of the transaction that is being applied.

    @Override
    public Turn turn() {
        return this;
    }

    @Override
    public long slot() {
        return zxid;
    }

    @Override
    public long timeMillis() {
        return timeMillis;
    }

    @Override
    public long leadership() {
        return Zxid.epoch(zxid);
    }

    @Override
    public int featureLevel() {
        return FeatureLevel.FIRST;
    }
}
