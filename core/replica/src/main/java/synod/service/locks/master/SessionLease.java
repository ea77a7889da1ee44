package synod.service.locks.master;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.LockTable;
import synod.service.zookeeper.access.BytesComparator;

/** The lease of one session at the master, with everything that the master remembers for its client. */
final class SessionLease {
    private static final long MILLISECOND = 1_000_000L;

    /**
     * One event.
     *
     * @param number counts the events of the session at this master, from 1
     * @param path the node; empty if there is none
     * @param change the change that waits until the client has dropped its copy; null if there is none
     */
    record Event(long number, LockEventKind kind, Bytes path, CacheInvalidation.@Nullable HeldChange change) {}

    /**
     * A request that waits for a lock.
     *
     * @param untilNanos the time at which the client gives up
     */
    record WaitingRequest(LockCommand.Acquire acquire, long connection, long call, long untilNanos) {
        boolean isFor(long handle, long instance) {
            return acquire.handle() == handle && acquire.instance() == instance;
        }
    }

    final long session;

    /** The lease that the client has asked for. */
    final int wantedMillis;

    /** The length of the lease after its last extension. */
    private long nanos;

    /** The session does not end before this time. */
    long untilNanos;

    /** The end after stalls of the master. The client is not told, because a successor would not wait for it. */
    private long postponedNanos = Long.MIN_VALUE;

    /** The time at which the master looks at this lease again. */
    long checkNanos = Long.MAX_VALUE;

    /** True after the client has acknowledged that this server is the master. */
    boolean knowsMaster;

    /** True if the log may already contain the end of the session. */
    boolean isEnding;

    final WaitingKeepAlive keepAlive = new WaitingKeepAlive();
    final ArrayDeque<Event> events = new ArrayDeque<>();

    /** The ephemeral nodes that the client uses. */
    final TreeSet<Long> used = new TreeSet<>();

    /** The nodes that the client may have in its cache. */
    final TreeSet<Bytes> cached = new TreeSet<>(BytesComparator.BY_BYTES);

    /** The nodes whose next change the client wants to know. */
    final TreeSet<Bytes> observed = new TreeSet<>(BytesComparator.BY_BYTES);

    final List<WaitingRequest> waiting = new ArrayList<>();

    private final ClosedHandles closed = new ClosedHandles();
    private final MasterMemory memory;
    private long bytes;
    private boolean isForgotten;

    private int usedAfterCleaning;
    private long lastEvent;

    /** The last event that an answer has contained. */
    private long sentEvent;

    /** Creates a lease that begins now. */
    SessionLease(LockSession session, long now, MasterMemory memory) {
        this.memory = memory;
        this.session = session.id();
        this.wantedMillis = session.leaseMillis();
        this.untilNanos = now;
        extend(now, 1);
    }

    /** Extends the lease. It never becomes shorter. */
    void extend(long from, int stretch) {
        untilNanos = Math.max(
                untilNanos, from + Math.min(LockSession.MAX_LEASE_MILLIS, wantedMillis * stretch) * MILLISECOND);
        nanos = untilNanos - from;
    }

    /**
     * Shortens a lease that was just extended as a precaution, so that the session ends when it has been silent for two leases. One lease
     * would be safe, but a live client needs time to find each new master.
     *
     * @param silentNanos the time in which no master has granted a lease to this session
     */
    void deduct(long now, long silentNanos) {
        untilNanos = Math.min(untilNanos, now + Math.max(0, 2 * nanos - silentNanos));
    }

    /** Gives the client back a time in which the master could not answer, but no more than a whole lease. */
    void postponeExpiry(long now, long stalledNanos) {
        postponedNanos = Math.min(expiryNanos() + stalledNanos, now + nanos);
    }

    /** Returns the time at which the master ends the session. */
    long expiryNanos() {
        return Math.max(untilNanos, postponedNanos);
    }

    /** Returns the time to answer a KeepAlive: when a third of the lease is left. */
    long answerNanos() {
        return untilNanos - nanos / 3;
    }

    /** Returns true if the client has not acknowledged an event of an earlier answer. */
    boolean isBehind() {
        return !events.isEmpty() && events.getFirst().number() <= sentEvent;
    }

    /** An answer with all events leaves. */
    void onAnswered() {
        sentEvent = lastEvent;
        keepAlive.connection = 0;
        keepAlive.isConfirming = false;
    }

    void add(LockEventKind kind, Bytes path, CacheInvalidation.@Nullable HeldChange change) {
        count(MasterMemory.bytesOf(path));
        events.addLast(new Event(++lastEvent, kind, path, change));
    }

    /** Removes the events up to this number. */
    void acknowledge(long number, Consumer<Event> removed) {
        while (!events.isEmpty() && events.getFirst().number() <= number) {
            Event event = events.removeFirst();
            if (event.kind() == LockEventKind.FAILED_OVER) {
                knowsMaster = true;
            }
            count(-MasterMemory.bytesOf(event.path()));
            removed.accept(event);
        }
    }

    /** Returns true if the master has this much further memory for the session. */
    boolean hasRoom(long moreBytes) {
        return memory.fits(bytes, moreBytes);
    }

    /** Counts memory of this session, or gives it back. */
    void count(long moreBytes) {
        if (!isForgotten) {
            memory.onChange(bytes, bytes + moreBytes);
            bytes += moreBytes;
        }
    }

    /** The session has ended. */
    void releaseMemory() {
        count(-bytes);
        isForgotten = true;
    }

    /** Records that the client uses an ephemeral node. */
    void use(long instance, LockTable table) {
        count(used.add(instance) ? MasterMemory.USE_BYTES : 0);
        if (used.size() > 2 * usedAfterCleaning) {
            // A client need not close the nodes that are deleted.
            int before = used.size();
            used.removeIf(node -> table.node(node) == null);
            usedAfterCleaning = used.size();
            count((long) MasterMemory.USE_BYTES * (usedAfterCleaning - before));
        }
    }

    void endUse(long instance) {
        count(used.remove(instance) ? -MasterMemory.USE_BYTES : 0);
    }

    void closeHandle(long handle) {
        if (isClosed(handle)) {
            return;
        }
        int more = closed.wantedPlaces();
        if (more > 0 && (closed.isEmpty() || memory.fitsHandles(bytes, (long) Long.BYTES * more))) {
            count((long) Long.BYTES * more);
            closed.grow(more);
        }
        closed.add(handle);
    }

    boolean isClosed(long handle) {
        return closed.contains(handle);
    }

    /** Answers the waiting KeepAlive and the waiting requests for locks. */
    void refuseWaiting(LockAnswers answers, LockStatus status) {
        answers.send(keepAlive.connection, keepAlive.call, status, 0);
        waiting.forEach(request -> answers.send(request.connection(), request.call(), status, 0));
    }

    /** Removes and returns the request of a handle that waits for a lock, or null. */
    @Nullable
    WaitingRequest takeWaiting(long handle, long instance) {
        for (WaitingRequest request : waiting) {
            if (request.isFor(handle, instance)) {
                waiting.remove(request);
                return request;
            }
        }
        return null;
    }
}
