package synod.service.zookeeper.clients;

/**
 * Learns from the traffic of one connection when its next ping is due. A watch event may renew the session until then, because the client
 * is silent by habit. Afterwards the client may be dead, and a renewal would keep its locks for longer.
 *
 * <p>A wrong conclusion delays an event or an expiry, until the next ping corrects it. It never makes a lease unsafe.
 */
final class PingPattern {
    private static final long MILLISECOND = 1_000_000L;

    /** kazoo sends its pings early by a random time below this, and by a sixth of the timeout at most. */
    private static final long JITTER_NANOS = 500 * MILLISECOND;

    private enum Habit {
        /** No ping has shown anything yet. */
        UNKNOWN,

        /** The client is silent for more than a third of the timeout. */
        LATE,

        /** It pings within a third of the timeout, but any frame from the server may restart that time. */
        PUNCTUAL_IF_IDLE,

        /** It pings within a third of the timeout, also while it receives watch events. */
        PUNCTUAL
    }

    private final long timeoutNanos;
    private final long intervalNanos;
    private Habit habit = Habit.UNKNOWN;
    private long requestAt;
    private long pingAt;
    private long replyAt;
    private long outputAt;

    /** The times of two recent watch events, at least {@link #crossingNanos} apart. */
    private long eventAt;

    private long earlierEventAt;

    /** @param toleranceNanos the delay with which a ping is still punctual */
    PingPattern(int timeoutMillis, long toleranceNanos, long now) {
        this.timeoutNanos = timeoutMillis * MILLISECOND;
        this.intervalNanos = timeoutNanos / 3 + toleranceNanos;
        this.requestAt = now;
        this.pingAt = now;
        this.replyAt = now;
        this.outputAt = now;
        this.eventAt = now - timeoutNanos;
        this.earlierEventAt = eventAt;
    }

    /** Any frame but a ping has arrived. */
    void onRequest(long now) {
        requestAt = now;
    }

    void onPing(long now) {
        if (now - requestAt > intervalNanos) {
            habit = Habit.LATE;
        } else if (isInterval(now - requestAt) || isInterval(now - pingAt)) {
            boolean ignoresEvents =
                    habit == Habit.PUNCTUAL || wasIgnored(now - eventAt) || wasIgnored(now - earlierEventAt);
            habit = ignoresEvents ? Habit.PUNCTUAL : Habit.PUNCTUAL_IF_IDLE;
        }
        requestAt = now;
        pingAt = now;
    }

    /** Frames that are closer together may have waited in the same queue. */
    private boolean isInterval(long nanos) {
        return nanos >= timeoutNanos / 8 && nanos <= intervalNanos;
    }

    /** Returns true if a ping this long after an event proves that the event has not postponed it. */
    private boolean wasIgnored(long ageNanos) {
        return ageNanos >= crossingNanos() && ageNanos < Math.max(timeoutNanos / 6, timeoutNanos / 3 - JITTER_NANOS);
    }

    /** An event and a ping within this time may have crossed in the network. */
    private long crossingNanos() {
        return timeoutNanos / 32;
    }

    /** A reply has left, or a part of a backlog. */
    void onReply(long now) {
        replyAt = now;
        outputAt = now;
    }

    /** Watch events have left. Returns true if they may postpone the next ping beyond the end of the session. */
    boolean onEvents(long now) {
        outputAt = now;
        if (now - eventAt >= crossingNanos()) {
            earlierEventAt = eventAt;
            eventAt = now;
        }
        return habit == Habit.LATE || (habit == Habit.UNKNOWN && now - requestAt > timeoutNanos / 3);
    }

    /** Returns true if a living client would have sent a ping by now. */
    boolean isOverdue(long now) {
        return switch (habit) {
            case UNKNOWN, LATE -> false;
            case PUNCTUAL_IF_IDLE -> now - Math.max(requestAt, outputAt) > intervalNanos;
            case PUNCTUAL -> now - Math.max(requestAt, replyAt) > intervalNanos;
        };
    }
}
