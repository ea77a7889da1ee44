package synod.lockgateway;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockReply;
import synod.service.locks.master.LockRequest;

/**
 * Slows a client that repeats a failing call in a loop (Burrows, The Chubby lock service 4.5). The delay concerns only the reply, so
 * for the protocol it is the same as a slow network. Only the event loop may call {@link #delayNanos}.
 */
final class RepeatedFailures {
    static final int FREE_FAILURES = 10;
    static final int MAX_ATTEMPTS = 10_000;

    private static final long FIRST_DELAY_NANOS = 1_000_000L;

    /** A client that waits this long by itself gets no delay. */
    private static final long MAX_DELAY_NANOS = 1_000_000_000L;

    /** Identifies equal calls of one session. If the hashes of different calls are equal, they share their delay. */
    record Attempt(long session, LockOperation operation, int hash) {}

    /** @param repliedNanos the time at which the last reply leaves */
    private record Series(int failures, long delayNanos, long repliedNanos) {}

    /** The series that has failed last is at the end. */
    private final Map<Attempt, Series> series = new LinkedHashMap<>();

    /** Returns null for calls that are never delayed, such as KeepAlives and requests for locks. */
    static @Nullable Attempt attempt(LockRequest request) {
        return switch (request.operation()) {
            case READ, LIST, COMMAND ->
                new Attempt(
                        request.session(), request.operation(), request.fields().hashCode());
            case OPEN_SESSION, KEEP_ALIVE, CLOSE_NODE, ACQUIRE, CHECK, LOCKS, SEQUENCER, KEYS, USAGE -> null;
        };
    }

    /** Returns the time for which a reply must wait. It doubles with each failure. */
    long delayNanos(Attempt attempt, Bytes reply, long now) {
        Series before = series.remove(attempt);
        if (!isFailure(attempt.operation(), reply)) {
            return 0;
        }
        if (before == null || now - before.repliedNanos() >= MAX_DELAY_NANOS) {
            before = new Series(0, 0, now);
        }
        long delay = before.failures() < FREE_FAILURES
                ? 0
                : Math.min(MAX_DELAY_NANOS, Math.max(FIRST_DELAY_NANOS, 2 * before.delayNanos()));
        series.put(attempt, new Series(Math.min(FREE_FAILURES, before.failures() + 1), delay, now + delay));
        if (series.size() > MAX_ATTEMPTS) {
            series.remove(series.keySet().iterator().next());
        }
        return delay;
    }

    /** Contention and fail-overs are no mistakes of the client, so they do not count. */
    private static boolean isFailure(LockOperation operation, Bytes frame) {
        try {
            LockReply reply = LockReply.decode(frame);
            return switch (reply.status()) {
                case OK -> operation == LockOperation.READ && reply.value() == 0;
                case NO_NODE,
                        NO_DIRECTORY,
                        EXISTS,
                        NOT_EMPTY,
                        NO_PERMISSION,
                        BAD_NAME,
                        TOO_LONG,
                        BAD_ARGUMENT,
                        TOO_MANY,
                        OVER_QUOTA,
                        READ_ONLY -> true;
                case WAITING,
                        LOCKED,
                        OTHER_LEADERSHIP,
                        NO_SESSION,
                        CHANGED,
                        NOT_HELD,
                        NOT_MASTER,
                        TAKING_OVER,
                        BAD_SEQUENCER,
                        UNKNOWN_CELL,
                        OTHER_VERSION,
                        BUSY -> false;
            };
        } catch (MalformedBytesException e) {
            // The translation of the reply reports this to the client.
            return false;
        }
    }
}
