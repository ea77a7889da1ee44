package synod.client.lock;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import synod.client.lock.LockClient.State;
import synod.client.lock.LockServiceException.Reason;
import synod.locks.v1.LocksGrpc;
import synod.locks.v1.Session;
import synod.resilience.Environment;

/** Sends calls to the master. While the lease is not valid, calls wait for a master. */
final class MasterCalls {
    /** The context of the handle that makes the present call. Its cancellation ends the call. */
    static final Context.Key<Context> HANDLE = Context.key("synod-handle");

    private static final long RETRY_MILLIS = 50;

    /** Sends a call. */
    interface Sender<R> {
        R send(LocksGrpc.LocksBlockingStub stub, Session session);
    }

    private final MasterChannels channels;
    private final KeepAlives session;
    private final long deadlineMillis;
    private final BusyPauses pauses = new BusyPauses(Environment.system());

    /** @param deadlineMillis the longest time that the master needs for a call that does not wait for a lock */
    MasterCalls(MasterChannels channels, KeepAlives session, long deadlineMillis) {
        this.channels = channels;
        this.session = session;
        this.deadlineMillis = deadlineMillis;
    }

    /**
     * Sends a call that can be sent again without harm.
     *
     * @throws LockServiceException if the master refuses it
     */
    <R> R repeat(Sender<R> sender) throws InterruptedException {
        return repeat(pauses::nextMillis, sender);
    }

    /** Repeats the release of a lock. It needs no retry budget, because other clients wait for it. */
    <R> R release(Sender<R> sender) throws InterruptedException {
        return repeat(() -> RETRY_MILLIS, sender);
    }

    private <R> R repeat(LongSupplier busyMillis, Sender<R> sender) throws InterruptedException {
        pauses.onCall();
        while (true) {
            try {
                return inOwnContext(deadlineMillis, busyMillis, sender);
            } catch (LockServiceException e) {
                if (e.reason() != Reason.UNKNOWN_OUTCOME) {
                    throw e;
                }
            }
        }
    }

    /**
     * Sends a call until the master has taken it.
     *
     * @throws LockServiceException if the master refuses it, or with {@link Reason#UNKNOWN_OUTCOME} if there is no reply
     */
    <R> R once(long millis, Sender<R> sender) throws InterruptedException {
        pauses.onCall();
        return inOwnContext(millis, pauses::nextMillis, sender);
    }

    private <R> R inOwnContext(long millis, LongSupplier busyMillis, Sender<R> sender) throws InterruptedException {
        // The caller may serve a gRPC call of its own. The end of that call must not cancel the release of a lock.
        Context own = Objects.requireNonNullElse(HANDLE.get(), Context.ROOT);
        Context before = own.attach();
        try {
            return send(millis, busyMillis, sender);
        } finally {
            own.detach(before);
        }
    }

    private <R> R send(long millis, LongSupplier busyMillis, Sender<R> sender) throws InterruptedException {
        while (true) {
            awaitSafe();
            try {
                return sender.send(
                        LocksGrpc.newBlockingStub(channels.forCalls())
                                .withDeadlineAfter(Math.max(1, millis), TimeUnit.MILLISECONDS),
                        session.session());
            } catch (StatusRuntimeException e) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                Reason reason = LockServiceException.reason(e);
                switch (reason) {
                    case NOT_MASTER, TAKING_OVER, OTHER_LEADERSHIP -> TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
                    case BUSY -> pause(busyMillis.getAsLong());
                    case NO_SESSION -> session.expire();
                    case UNKNOWN_OUTCOME -> {
                        // The session finds the new master meanwhile.
                        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
                        throw new LockServiceException(e);
                    }
                    default -> throw new LockServiceException(e);
                }
            }
        }
    }

    /** Waits for a busy master. A fail-over, and the end of the handle or of the session, end the pause. */
    private void pause(long millis) throws InterruptedException {
        long epoch = session.session().getEpoch();
        for (long left = millis; left > 0; left -= RETRY_MILLIS) {
            TimeUnit.MILLISECONDS.sleep(Math.min(left, RETRY_MILLIS));
            if (Context.current().isCancelled()
                    || !isSafe()
                    || session.session().getEpoch() != epoch) {
                return;
            }
        }
    }

    /** Sends a change, which must not be applied twice. */
    <R> R once(Sender<R> sender) throws InterruptedException {
        return once(deadlineMillis, sender);
    }

    /** Returns true if the client can rely on its session. */
    boolean isSafe() {
        return session.state() == State.SAFE;
    }

    private void awaitSafe() throws InterruptedException {
        while (true) {
            if (Context.current().isCancelled()) {
                throw new LockServiceException(Reason.BAD_HANDLE, "the handle is closed or poisoned");
            }
            State state = session.state();
            if (state == State.SAFE && !session.isSearching()) {
                return;
            }
            if (state == State.CLOSED || state == State.EXPIRED) {
                throw new SessionExpiredException(
                        state == State.CLOSED ? "the client is closed" : "the session has expired, with all its locks");
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
    }
}
