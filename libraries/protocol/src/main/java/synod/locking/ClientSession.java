package synod.locking;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.locking.Pending.Done;
import synod.locking.Refusal.Kind;
import synod.locking.SessionPort.Event;
import synod.locking.SessionPort.EventKind;
import synod.locking.SessionPort.Exchange;
import synod.locking.SessionPort.Opened;
import synod.locking.SessionPort.Renewal;

/** The session: it finds the master, extends the lease and passes events on. */
public final class ClientSession {
    private static final long MILLISECOND = 1_000_000L;
    private static final long PAUSE_NANOS = 50 * MILLISECOND;

    /** The master answers before this part of the lease is over, unless it has failed. */
    private static final double LATEST_ANSWER = 0.8;

    /** With early renewal, the client asks for an answer when this part of the lease is left. It trusts only 98 percent. */
    private static final double EARLY_RENEWAL = 0.88;

    /** The master must answer an early renewal within this part of the remaining lease. */
    private static final double RENEWAL_ANSWER = 0.25;

    /** A server that may be the master must answer within this time. */
    private static final long SEARCH_NANOS = 1_000 * MILLISECOND;

    /** The client, as its session uses it. */
    interface Owner {
        /** Returns all handles that hold locks or wait for them. */
        List<LockHandle> handles();

        /** Returns the ephemeral nodes that the client uses. */
        List<Long> usedNodes();

        void onEvent(Event event);

        void onState(SessionState state);
    }

    /** An open session, with the time at which the client asked for it. */
    record Start(Opened opened, long sentNanos) {}

    private final ProcessPort process;
    private final SessionPort port;
    private final MasterSearch search;
    private final boolean renewsEarly;
    private final Owner owner;
    private final Lease lease;
    private final String cell;

    /** The length of the lease, as the master has granted it at first, but not more than the client has asked for. */
    private final long wantedNanos;

    private volatile SessionId id;
    private long lastEvent;

    /** True until a server has answered as the master. */
    private volatile boolean isSearching;

    private SessionState reported = SessionState.SAFE;

    ClientSession(
            ProcessPort process,
            SessionPort port,
            MasterSearch search,
            SessionSettings settings,
            Start start,
            Owner owner) {
        this.process = process;
        this.port = port;
        this.search = search;
        this.owner = owner;
        renewsEarly = settings.renewsEarly();
        id = start.opened().session();
        cell = start.opened().cell();
        wantedNanos = Math.min(settings.leaseMillis(), start.opened().leaseMillis()) * MILLISECOND;
        lease = new Lease(start.sentNanos(), start.opened().leaseMillis(), settings.graceNanos());
    }

    /** Asks the servers for a session. If no master answers in time, the result is the last refusal. */
    static Pending<Start> open(ProcessPort process, SessionPort port, MasterSearch search, SessionSettings settings) {
        long until = process.now() + settings.connectNanos();
        port.connect(search.target());
        return Pending.repeat(() -> {
            long sent = process.now();
            return port.open(settings.leaseMillis())
                    .map(opened -> {
                        search.onCell(opened.servers());
                        search.onFound();
                        port.useForCalls(search.target());
                        return new Start(opened, sent);
                    })
                    .recover(refusal -> {
                        if (!mayOpenLater(refusal) || process.now() - until >= 0) {
                            return Pending.refused(refusal);
                        }
                        Pending<Done> ready = refusal.is(Kind.TAKING_OVER)
                                ? process.pause(PAUSE_NANOS)
                                : connectToNext(process, port, search, refusal.master());
                        return ready.then(done -> Pending.again());
                    });
        });
    }

    /** Returns true if a refusal to open a session means only that the client has not reached a master that is ready. */
    public static boolean mayOpenLater(Refusal refusal) {
        return switch (refusal.kind()) {
            case NOT_MASTER, TAKING_OVER, OTHER_LEADERSHIP, BUSY, UNKNOWN_OUTCOME -> true;
            default -> false;
        };
    }

    private static Pending<Done> connectToNext(
            ProcessPort process, SessionPort port, MasterSearch search, @Nullable String hint) {
        Pending<Done> ready = search.next(hint) ? process.pause(PAUSE_NANOS) : Pending.done();
        port.connect(search.target());
        return ready;
    }

    /** Returns the name of the cell; empty if it is unknown. */
    public String cell() {
        return cell;
    }

    /** Returns the session with the epoch of the present master. */
    public SessionId id() {
        return id;
    }

    /** Returns the present state. */
    public SessionState state() {
        return lease.at(process.now());
    }

    /** Returns true if the client can rely on its session. */
    public boolean isSafe() {
        return state() == SessionState.SAFE;
    }

    /** Returns how often the session has been in jeopardy, however briefly. */
    public long jeopardies() {
        return lease.jeopardies();
    }

    /** Returns the time for which the session is still safe without a KeepAlive. */
    public long leftNanos() {
        return lease.left(process.now());
    }

    /** Returns the time at which the lease ends, or has ended. */
    public long leaseEndNanos() {
        return lease.endNanos();
    }

    /** Returns true if the session is safe, and a master has answered the last KeepAlive. */
    public boolean hasMaster() {
        return hasMaster(id);
    }

    /** Returns true if the session is safe, and the master of this epoch has answered the last KeepAlive. */
    boolean hasMaster(SessionId at) {
        return !isSearching && id.epoch() == at.epoch() && isSafe();
    }

    /** The master does not know the session any more. */
    void expire() {
        lease.expire();
        report();
    }

    /** Stops to rely on the session. Returns true if the master may still have it, and no earlier call has returned true. */
    public synchronized boolean close() {
        boolean wasOpen = report().isOpen();
        lease.close();
        report();
        return wasOpen;
    }

    /**
     * Tells the master that the session has ended, also a new master. Call it after the end of {@link #keep}.
     *
     * @param until the time at which it gives up
     */
    public Pending<Done> end(long until) {
        return Pending.repeat(() -> {
            long left = until - process.now();
            return left <= 0
                    ? Pending.done()
                    : port.close(id, Math.min(SEARCH_NANOS, left)).recover(this::onEndRefused);
        });
    }

    private Pending<Done> onEndRefused(Refusal refusal) {
        if (refusal.is(Kind.NO_SESSION)) {
            return Pending.done();
        }
        if (namesNewMaster(refusal)) {
            id = new SessionId(id.id(), id.key(), refusal.epoch());
            return Pending.again();
        }
        return refusal.is(Kind.INTERRUPTED)
                ? Pending.refused(refusal)
                : searchNext(refusal.master()).then(done -> Pending.again());
    }

    private synchronized SessionState report() {
        SessionState state = state();
        if (state != reported) {
            reported = state;
            owner.onState(state);
        }
        return state;
    }

    /** Sends KeepAlives until the session has ended, or until the caller is interrupted. */
    public Pending<Done> keep() {
        return Pending.repeat(() -> report().isOpen() ? extend().then(done -> Pending.again()) : Pending.done());
    }

    /** Sends one KeepAlive and waits for the answer. */
    private Pending<Done> extend() {
        boolean isUrgent = isSearching || !isSafe();
        long untilRenewal = untilRenewal();
        SessionPort.KeepAlive request = new SessionPort.KeepAlive(
                id, lastEvent, owner.handles(), owner.usedNodes(), isUrgent || untilRenewal <= 0);
        long sent = process.now();
        long latest = isUrgent ? SEARCH_NANOS : answerNanos(sent, untilRenewal <= 0);
        boolean endsWithRenewal = !isUrgent && untilRenewal > 0 && untilRenewal < latest;
        Exchange exchange = port.keepAlive(request);
        return await(exchange, sent + (endsWithRenewal ? untilRenewal : latest))
                .handle(
                        answer -> {
                            exchange.cancel();
                            if (answer.isPresent()) {
                                onRenewal(answer.get(), sent);
                                return Pending.done();
                            }
                            return endsWithRenewal || !state().isOpen() ? Pending.done() : searchNext(null);
                        },
                        refusal -> {
                            exchange.cancel();
                            return onRefused(refusal);
                        });
    }

    private void onRenewal(Renewal renewal, long sent) {
        // Events come first: the cache must not contain what the master has invalidated.
        for (Event event : renewal.events()) {
            if (event.number() > lastEvent) {
                lastEvent = event.number();
                owner.onEvent(event);
            }
        }
        if (isSearching) {
            search.onFound();
            port.useForCalls(search.target());
            isSearching = false;
        }
        lease.extend(sent, renewal.leaseMillis(), process.now());
        report();
    }

    /** Returns the time until the next early renewal. A busy master grants longer leases, and so gets fewer renewals. */
    private long untilRenewal() {
        return renewsEarly ? leftNanos() - (long) (wantedNanos * EARLY_RENEWAL) : Long.MAX_VALUE;
    }

    /** Returns the time after which a silent master counts as failed. */
    private long answerNanos(long now, boolean isRenewal) {
        long left = lease.untilChange(now);
        return isRenewal ? Math.max(SEARCH_NANOS, (long) (left * RENEWAL_ANSWER)) : (long) (left * LATEST_ANSWER);
    }

    /** Waits for an answer, and reports the end of the lease meanwhile. */
    private Pending<Optional<Renewal>> await(Exchange exchange, long until) {
        return Pending.repeat(() -> {
            long now = process.now();
            if (!report().isOpen() || until - now <= 0) {
                return Pending.of(Optional.empty());
            }
            return exchange.await(Math.min(until - now, lease.untilChange(now) + MILLISECOND))
                    .then(answer -> answer.isPresent() ? Pending.of(answer) : Pending.again());
        });
    }

    private boolean namesNewMaster(Refusal refusal) {
        return refusal.is(Kind.OTHER_LEADERSHIP) && refusal.epoch() > id.epoch();
    }

    private Pending<Done> onRefused(Refusal refusal) {
        if (namesNewMaster(refusal)) {
            isSearching = true;
            id = new SessionId(id.id(), id.key(), refusal.epoch());
            // This is the first event of every new master. Handling it now saves a round trip.
            owner.onEvent(new Event(1, EventKind.FAILED_OVER, ""));
            lastEvent = 1;
        } else if (refusal.is(Kind.NO_SESSION)) {
            expire();
        } else if (refusal.is(Kind.INTERRUPTED)) {
            return Pending.refused(refusal);
        } else if (!refusal.is(Kind.WAITING)) {
            return searchNext(refusal.master());
        }
        return Pending.done();
    }

    private Pending<Done> searchNext(@Nullable String hint) {
        isSearching = true;
        return connectToNext(process, port, search, hint);
    }
}
