package synod.service.locks.master;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Note;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockHold;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockRule;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.LockTable;

/**
 * The volatile state of the master: leases, events and lock delays. It exists only while this server is the master.
 *
 * <p>A lease that the master grants is never shorter than the client believes. The client counts from the time at which it sent
 * the KeepAlive. The master confirms its leadership before each grant, so a grant never happens after a successor has started.
 */
final class LockMaster {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SCAN_NANOS = 100 * MILLISECOND;

    /** Clocks may differ in speed by this part. */
    private static final int DRIFT_PART = 100;

    /** A lock delay that ends at some time. */
    private record Delay(LockCommand.EndDelay end, long dueNanos) {}

    /** Carries out the decisions of the master. */
    interface Actions {
        /** Submits a command of the master itself. */
        void submit(LockCommand command);

        /** Answers the KeepAlive of a session, after the leadership is confirmed. */
        void confirm(SessionLease lease);

        /** The client does not want to wait for a lock any longer. */
        void giveUp(SessionLease lease, SessionLease.WaitingRequest request);

        /** Reports an event to the operator. */
        void note(Note note);
    }

    private final long epoch;
    private final CellClock clock;
    private final Actions actions;
    private final LeaseStretch stretch;
    private final FrequentChanges changes;
    private final CacheInvalidation caches;
    private final TreeMap<Long, SessionLease> leases = new TreeMap<>();
    private final List<Delay> delays = new ArrayList<>();

    /** The calls whose changes wait for the caches of clients, and some that do not wait any more. */
    private final ArrayDeque<LockCall> held = new ArrayDeque<>();

    /** The leases by the time of their next check. So the work of a tick does not grow with the number of sessions. */
    private final TreeSet<SessionLease> checks =
            new TreeSet<>(Comparator.<SessionLease>comparingLong(lease -> lease.checkNanos)
                    .thenComparingLong(lease -> lease.session));

    /** The sessions with new events. */
    private final List<SessionLease> informed = new ArrayList<>();

    final FailOver failOver;
    final UnusedNodes unused;
    final MasterMemory memory;

    private long scanAt;

    /** The time of the last scan at which a quorum followed. */
    private long workedAt;

    /** The time of the last scan that has found a session or a lock delay. */
    private long usedAt;

    /**
     * Takes over. The previous master may have granted a full lease to each session until now, unless the clock knows better.
     *
     * @param epoch the leadership of the log
     * @param maxBytes the limit of the {@link MasterMemory}
     */
    LockMaster(LockTable table, CellClock clock, long epoch, long now, long maxBytes, Actions actions) {
        this.memory = new MasterMemory(maxBytes);
        this.epoch = epoch;
        this.clock = clock;
        this.actions = actions;
        this.scanAt = now;
        this.workedAt = now;
        this.usedAt = now;
        this.changes = new FrequentChanges(now);
        this.caches = new CacheInvalidation(this::add, changes);
        this.stretch = new LeaseStretch(table, now);
        for (LockSession session : table.sessions()) {
            SessionLease lease = new SessionLease(session, now, memory);
            lease.extend(now, table.cell().stretch());
            lease.deduct(now, clock.silentNanos(lease.session));
            lease.add(LockEventKind.FAILED_OVER, Bytes.EMPTY, null);
            leases.put(session.id(), lease);
            stretch.count(lease, 1);
            schedule(lease, now);
        }
        this.failOver = new FailOver(table);
        this.unused = new UnusedNodes(table, now);
        for (LockNode node : table.nodes()) {
            for (LockHold hold : node.lock().holds()) {
                if (hold.isDelayed()) {
                    onDelay(node, hold, now);
                }
            }
        }
    }

    /** Returns the number that all requests to this master must contain. */
    long epoch() {
        return epoch;
    }

    @Nullable
    SessionLease lease(long session) {
        return leases.get(session);
    }

    /** Returns the record of the clients' caches. */
    CacheInvalidation caches() {
        return caches;
    }

    /** Returns the calls whose changes wait for caches. */
    ArrayDeque<LockCall> held() {
        while (!held.isEmpty() && held.getFirst().isSubmitted) {
            held.removeFirst();
        }
        return held;
    }

    /** Returns the leases of all sessions, in ascending order of their ids. */
    Collection<SessionLease> leases() {
        return leases.values();
    }

    /** Sends all waiting calls that the log does not have to the next master. */
    void resign(LockAnswers answers) {
        leases.values().forEach(lease -> lease.refuseWaiting(answers, LockStatus.NOT_MASTER));
        for (LockCall call : held) {
            if (!call.isSubmitted) {
                answers.send(call.connection, call.number, LockStatus.NOT_MASTER, 0);
            }
        }
    }

    /** A session was opened. */
    void onOpened(LockSession session, long now) {
        SessionLease lease = new SessionLease(session, now, memory);
        lease.knowsMaster = true;
        leases.put(session.id(), lease);
        stretch.count(lease, 1);
        schedule(lease, now);
    }

    /** A session has ended. */
    void onEnded(SessionLease lease) {
        leases.remove(lease.session);
        stretch.count(lease, -1);
        checks.remove(lease);
        lease.isEnding = true;
        caches.forget(lease);
        lease.releaseMemory();
        failOver.onHeard(lease.session);
        unused.onUnused();
    }

    /** A session was revoked. Its open calls fail, so that no KeepAlive extends its lease. */
    void onRevoked(long session, LockAnswers answers) {
        SessionLease lease = leases.get(session);
        if (lease != null) {
            lease.refuseWaiting(answers, LockStatus.NO_SESSION);
            lease.waiting.clear();
            lease.onAnswered();
        }
    }

    /** A lock delay begins. */
    void onDelay(LockNode node, LockHold hold, long now) {
        LockCommand.EndDelay end = endOfDelay(node, hold);
        delays.add(new Delay(end, now + withDrift(hold.delayMillis()) - clock.ageNanos(end)));
    }

    static LockCommand.EndDelay endOfDelay(LockNode node, LockHold hold) {
        return new LockCommand.EndDelay(hold.session(), hold.handle(), node.instance());
    }

    /** Returns the nanoseconds after which a duration has passed on all clocks. */
    static long withDrift(int millis) {
        long nanos = millis * MILLISECOND;
        return nanos + nanos / DRIFT_PART;
    }

    /** Adds an event. It leaves with the next answer to a KeepAlive. */
    private void add(
            SessionLease lease, LockEventKind kind, Bytes path, CacheInvalidation.@Nullable HeldChange change) {
        lease.add(kind, path, change);
        informed.add(lease);
    }

    /** A KeepAlive has arrived. It replaces an earlier one, because the client has a new connection. */
    void onKeepAlive(SessionLease lease, long connection, long call, long acknowledged, long now) {
        boolean knewMaster = lease.knowsMaster;
        lease.acknowledge(acknowledged, caches::release);
        if (lease.knowsMaster && !knewMaster) {
            failOver.onHeard(lease.session);
        }
        lease.keepAlive.connection = connection;
        lease.keepAlive.call = call;
        lease.keepAlive.arrivedNanos = now;
        lease.keepAlive.isConfirming = false;
        answerIfDue(lease, now);
    }

    private void answerIfDue(SessionLease lease, long now) {
        boolean isDue = lease.keepAlive.isUrgent || !lease.events.isEmpty() || now >= lease.answerNanos();
        if (isDue && lease.keepAlive.connection != 0 && !lease.keepAlive.isConfirming && !lease.isEnding) {
            lease.keepAlive.isConfirming = true;
            actions.confirm(lease);
        }
    }

    /**
     * Extends a lease, unless the client ignores its events. Such a client would otherwise delay changes forever.
     *
     * @param askedNanos a time at which this server was the master
     * @return the duration of the lease, counted from the time at which the client sent the KeepAlive
     */
    long grant(SessionLease lease, long askedNanos) {
        if (!lease.isBehind() && !lease.isEnding) {
            lease.extend(askedNanos, stretch.use(askedNanos));
            schedule(lease, askedNanos);
        }
        return Math.max(0, lease.untilNanos - lease.keepAlive.arrivedNanos);
    }

    long deadline() {
        if (!informed.isEmpty()) {
            return 0;
        }
        // When the nodes of the last session are gone too, the other ticks of the server are frequent enough.
        return isInUse() || workedAt - usedAt <= UnusedNodes.KEEP_NANOS ? scanAt : Long.MAX_VALUE;
    }

    private boolean isInUse() {
        return !leases.isEmpty() || !delays.isEmpty();
    }

    /** Ends sessions and lock delays whose time is over. Sessions do not expire while the master cannot answer them. */
    void onTick(long now, boolean isFollowed) {
        informed.forEach(lease -> answerIfDue(lease, now));
        informed.clear();
        if (now < scanAt) {
            return;
        }
        scanAt = now + SCAN_NANOS;
        if (!isFollowed) {
            return;
        }
        stretch.onTick(now, actions::submit);
        changes.onTick(now, actions::note);
        usedAt = isInUse() ? now : usedAt;
        long stalledNanos = now - workedAt - SCAN_NANOS;
        workedAt = now;
        if (stalledNanos >= SCAN_NANOS) {
            // A whole new lease after each stall would let a dead client keep its locks for ever.
            leases.values().forEach(lease -> lease.postponeExpiry(now, stalledNanos));
        }
        while (!checks.isEmpty() && checks.first().checkNanos <= now) {
            check(checks.first(), now);
        }

        delays.removeIf(delay -> {
            boolean isOver = now >= delay.dueNanos();
            if (isOver) {
                actions.submit(delay.end());
            }
            return isOver;
        });
        // A silent session may use any node.
        if (failOver.silentSessions() == 0) {
            unused.sweep(leases.values(), now, actions::submit);
        }
    }

    private void check(SessionLease lease, long now) {
        for (int i = lease.waiting.size() - 1; i >= 0; i--) {
            if (now >= lease.waiting.get(i).untilNanos()) {
                actions.giveUp(lease, lease.waiting.remove(i));
            }
        }
        answerIfDue(lease, now);
        if (now >= lease.expiryNanos() && !lease.isEnding && (!lease.keepAlive.isConfirming || lease.isBehind())) {
            expire(lease, now);
        }
        schedule(lease, now);
    }

    /** Plans the next check of a lease: for the answer to its KeepAlive, for its end, or for the time limit of a request. */
    void schedule(SessionLease lease, long now) {
        long due = now < lease.answerNanos() ? lease.answerNanos() : lease.expiryNanos();
        for (SessionLease.WaitingRequest request : lease.waiting) {
            due = Math.min(due, request.untilNanos());
        }
        checks.remove(lease);
        lease.checkNanos = Math.max(due, now + 1);
        checks.add(lease);
    }

    /** Ends a silent session. */
    void expire(SessionLease lease, long now) {
        if (now < lease.untilNanos) {
            throw LockRule.LEASE_KEPT.broken(
                    "session " + lease.session + " has a lease for another " + (lease.untilNanos - now) + " ns");
        }
        lease.isEnding = true;
        actions.submit(new LockCommand.EndSession(lease.session, true));
    }
}
