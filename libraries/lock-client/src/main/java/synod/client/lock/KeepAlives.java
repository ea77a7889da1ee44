package synod.client.lock;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import synod.client.lock.LockClient.State;
import synod.client.lock.LockServiceException.Reason;
import synod.locks.v1.CloseSessionRequest;
import synod.locks.v1.Event;
import synod.locks.v1.Handles;
import synod.locks.v1.KeepAliveReply;
import synod.locks.v1.KeepAliveRequest;
import synod.locks.v1.LocksGrpc;
import synod.locks.v1.OpenSessionReply;
import synod.locks.v1.OpenSessionRequest;
import synod.locks.v1.Session;

/** The session: it finds the master, extends the lease and passes events on. */
final class KeepAlives implements Runnable {
    private static final long MILLISECOND = 1_000_000L;
    private static final long PAUSE_MILLIS = 50;
    private static final int VERSION = 1;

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
        Handles handles();

        /** Returns the ephemeral nodes that the client uses. */
        Collection<Long> usedNodes();

        void onEvent(Event event);

        void onState(State state);
    }

    private final MasterChannels channels;
    private final LockClientSettings settings;
    private final Owner owner;
    private final Lease lease;
    private final String cell;

    /** The length of the lease, as the master has granted it at first, but not more than the client has asked for. */
    private final long wantedNanos;

    private volatile Session session;
    private long lastEvent;

    /** True until a server has answered as the master. */
    private volatile boolean isSearching;

    private State reported = State.SAFE;

    /**
     * Opens a session.
     *
     * @throws LockServiceException if no master answers in time
     */
    KeepAlives(MasterChannels channels, LockClientSettings settings, Owner owner) throws InterruptedException {
        this.channels = channels;
        this.settings = settings;
        this.owner = owner;
        OpenSessionRequest request = OpenSessionRequest.newBuilder()
                .setKey(new SecureRandom().nextLong())
                .setLeaseMillis(
                        (int) Math.min(Integer.MAX_VALUE, settings.lease().toMillis()))
                .setLabel(settings.label())
                .setCell(settings.servers().cell())
                .setVersion(VERSION)
                .build();
        Opened opened = open(request);
        session = opened.reply().getSession();
        cell = opened.reply().getCell().isEmpty()
                ? request.getCell()
                : opened.reply().getCell();
        channels.onFound();
        wantedNanos = Math.min(request.getLeaseMillis(), opened.reply().getLeaseMillis()) * MILLISECOND;
        lease = new Lease(
                opened.sentNanos(),
                opened.reply().getLeaseMillis(),
                settings.grace().toNanos());
    }

    /** An open session, with the time at which the client asked for it. */
    private record Opened(OpenSessionReply reply, long sentNanos) {}

    private Opened open(OpenSessionRequest request) throws InterruptedException {
        long until = System.nanoTime() + settings.connectTimeout().toNanos();
        while (true) {
            long sent = System.nanoTime();
            try {
                return new Opened(SessionLogin.open(channels.forKeepAlives(), request, settings.auth()), sent);
            } catch (StatusRuntimeException e) {
                retryLater(e, until);
            }
        }
    }

    private void retryLater(StatusRuntimeException failure, long until) throws InterruptedException {
        Reason reason = LockServiceException.reason(failure);
        if (reason == Reason.OTHER || reason == Reason.OTHER_VERSION) {
            throw new LockServiceException(
                    "cannot open a session at " + settings.servers() + " (" + LockServiceException.text(failure) + ")",
                    failure);
        }
        if (!reason.isTemporary() && reason != Reason.UNKNOWN_OUTCOME) {
            throw new LockServiceException(failure);
        }
        if (System.nanoTime() - until >= 0) {
            throw new LockServiceException(
                    "no master of the lock service answers at " + settings.servers() + " ("
                            + LockServiceException.text(failure)
                            + "). List all servers, and check synod.locks.port in their configuration. If they have a secure"
                            + " client port, the lock port needs TLS too",
                    failure);
        }
        if (reason == Reason.TAKING_OVER || channels.next(LockServiceException.master(failure))) {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    /** Returns the name of the cell; empty if it is unknown. */
    String cell() {
        return cell;
    }

    /** Returns true while the client does not know the master. */
    boolean isSearching() {
        return isSearching;
    }

    /** Returns the session with the epoch of the present master. */
    Session session() {
        return session;
    }

    State state() {
        return lease.at(System.nanoTime());
    }

    long leftNanos() {
        return lease.left(System.nanoTime());
    }

    /** The master does not know the session any more. */
    void expire() {
        lease.expire();
        report();
    }

    /** Stops to rely on the session. Returns true if the master may still have it, and no earlier call has returned true. */
    synchronized boolean close() {
        boolean wasOpen = isOpen();
        lease.close();
        report();
        return wasOpen;
    }

    /** Tells the master that the session has ended, also a new master. Gives up at a time in monotonic nanoseconds. */
    void end(long until) throws InterruptedException {
        // The caller may serve a gRPC call of its own, whose end must not cancel these calls.
        Context before = Context.ROOT.attach();
        try {
            boolean isEnded = false;
            while (!isEnded && System.nanoTime() - until < 0) {
                isEnded = tryToEnd(Math.min(SEARCH_NANOS, until - System.nanoTime()));
            }
        } finally {
            Context.ROOT.detach(before);
        }
    }

    private boolean tryToEnd(long nanos) throws InterruptedException {
        try {
            LocksGrpc.newBlockingStub(channels.forKeepAlives())
                    .withDeadlineAfter(nanos, TimeUnit.NANOSECONDS)
                    .closeSession(
                            CloseSessionRequest.newBuilder().setSession(session).build());
            return true;
        } catch (StatusRuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            Reason reason = LockServiceException.reason(e);
            long epoch = LockServiceException.epoch(e);
            if (reason == Reason.OTHER_LEADERSHIP && epoch > session.getEpoch()) {
                session = session.toBuilder().setEpoch(epoch).build();
            } else if (reason != Reason.NO_SESSION) {
                searchNext(LockServiceException.master(e));
            }
            return reason == Reason.NO_SESSION;
        }
    }

    private synchronized void report() {
        State state = state();
        if (state != reported) {
            reported = state;
            owner.onState(state);
        }
    }

    @Override
    public void run() {
        try {
            while (isOpen()) {
                extend();
            }
        } catch (InterruptedException e) {
            // The client closes the session.
            Thread.currentThread().interrupt();
        }
    }

    private boolean isOpen() {
        report();
        State state = state();
        return state == State.SAFE || state == State.JEOPARDY;
    }

    /** Sends one KeepAlive and waits for the answer. */
    private void extend() throws InterruptedException {
        boolean isUrgent = isSearching || state() != State.SAFE;
        long untilRenewal = untilRenewal();
        KeepAliveRequest request = KeepAliveRequest.newBuilder()
                .setSession(session)
                .setLastEvent(lastEvent)
                .setHandles(owner.handles())
                .addAllUsedNodes(owner.usedNodes())
                .setNow(isUrgent || untilRenewal <= 0)
                .build();
        long sent = System.nanoTime();
        long latest = isUrgent ? SEARCH_NANOS : answerNanos(sent, untilRenewal <= 0);
        boolean endsWithRenewal = !isUrgent && untilRenewal > 0 && untilRenewal < latest;
        ListenableFuture<KeepAliveReply> future =
                LocksGrpc.newFutureStub(channels.forKeepAlives()).keepAlive(request);
        try {
            KeepAliveReply reply = await(future, sent + (endsWithRenewal ? untilRenewal : latest));
            // Events come first: the cache must not contain what the master has invalidated.
            for (Event event : reply.getEventsList()) {
                if (event.getNumber() > lastEvent) {
                    lastEvent = event.getNumber();
                    owner.onEvent(event);
                }
            }
            if (isSearching) {
                channels.onFound();
                isSearching = false;
            }
            lease.extend(sent, reply.getLeaseMillis(), System.nanoTime());
            report();
        } catch (TimeoutException e) {
            if (!endsWithRenewal) {
                searchNext(null);
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StatusRuntimeException failure) {
                onRefused(failure);
            } else {
                searchNext(null);
            }
        } finally {
            future.cancel(true);
        }
    }

    /** Returns the time until the next early renewal. A busy master grants longer leases, and so gets fewer renewals. */
    private long untilRenewal() {
        return settings.renewsEarly() ? leftNanos() - (long) (wantedNanos * EARLY_RENEWAL) : Long.MAX_VALUE;
    }

    /** Returns the time after which a silent master counts as failed. */
    private long answerNanos(long now, boolean isRenewal) {
        long left = lease.untilChange(now);
        return isRenewal ? Math.max(SEARCH_NANOS, (long) (left * RENEWAL_ANSWER)) : (long) (left * LATEST_ANSWER);
    }

    /** Waits for an answer, and reports the end of the lease meanwhile. */
    private KeepAliveReply await(ListenableFuture<KeepAliveReply> future, long until)
            throws InterruptedException, ExecutionException, TimeoutException {
        while (true) {
            long now = System.nanoTime();
            long left = until - now;
            if (left <= 0 || !isOpen()) {
                throw new TimeoutException();
            }
            try {
                return future.get(Math.min(left, lease.untilChange(now) + MILLISECOND), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                report();
            }
        }
    }

    private void onRefused(StatusRuntimeException failure) throws InterruptedException {
        Reason reason = LockServiceException.reason(failure);
        long epoch = LockServiceException.epoch(failure);
        if (reason == Reason.OTHER_LEADERSHIP && epoch > session.getEpoch()) {
            isSearching = true;
            session = session.toBuilder().setEpoch(epoch).build();
            // This is the first event of every new master. Handling it now saves a round trip.
            owner.onEvent(Event.newBuilder().setKind(Event.Kind.FAILED_OVER).build());
            lastEvent = 1;
        } else if (reason == Reason.NO_SESSION) {
            expire();
        } else if (reason != Reason.WAITING) {
            searchNext(LockServiceException.master(failure));
        }
    }

    private void searchNext(@Nullable String hint) throws InterruptedException {
        isSearching = true;
        if (channels.next(hint)) {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }
}
