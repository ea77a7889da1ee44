package synod.locking;

/**
 * The lease of a session, as the client knows it. All times are monotonic nanoseconds of this process.
 *
 * <p>The client counts from the time at which it sent the KeepAlive, and trusts only 98 percent of the lease. So its lease ends
 * before that of the master, although the clocks differ in speed.
 */
final class Lease {
    private static final long MILLISECOND = 1_000_000L;
    private static final double TRUST = 0.98;

    private final long graceNanos;
    private long end;
    private long jeopardies;
    private SessionState state = SessionState.SAFE;

    /** @param graceNanos the time after the end of the lease in which the client looks for a master */
    Lease(long sentNanos, long leaseMillis, long graceNanos) {
        this.graceNanos = graceNanos;
        this.end = end(sentNanos, leaseMillis);
    }

    private static long end(long sentNanos, long leaseMillis) {
        return sentNanos + (long) (leaseMillis * MILLISECOND * TRUST);
    }

    /** Returns the state at this time. */
    synchronized SessionState at(long now) {
        if (state == SessionState.SAFE && now - end >= 0) {
            state = SessionState.JEOPARDY;
            jeopardies++;
        }
        if (state == SessionState.JEOPARDY && now - end >= graceNanos) {
            state = SessionState.EXPIRED;
        }
        return state;
    }

    /** Returns how often the state has changed to jeopardy. */
    synchronized long jeopardies() {
        return jeopardies;
    }

    /** The master has extended the lease. */
    synchronized void extend(long sentNanos, long leaseMillis, long now) {
        long next = end(sentNanos, leaseMillis);
        if (at(now) != SessionState.EXPIRED && state != SessionState.CLOSED && next - end > 0) {
            end = next;
            state = now - end < 0 ? SessionState.SAFE : state;
        }
    }

    /** The master does not know the session any more. */
    synchronized void expire() {
        state = state == SessionState.CLOSED ? state : SessionState.EXPIRED;
    }

    synchronized void close() {
        state = state == SessionState.EXPIRED ? state : SessionState.CLOSED;
    }

    /** Returns the time for which the session is still safe without a KeepAlive. */
    synchronized long left(long now) {
        return at(now) == SessionState.SAFE ? end - now : 0;
    }

    /** Returns the time at which the lease ends, or has ended. */
    synchronized long endNanos() {
        return end;
    }

    /** Returns the time until the state changes without a KeepAlive. */
    synchronized long untilChange(long now) {
        return Math.max(0, state == SessionState.SAFE ? end - now : end + graceNanos - now);
    }
}
