package synod.replica.loop;

import java.util.function.LongConsumer;

/** Decides when the timer of the event loop must be set again. */
final class TurnTimer {
    private static final long NEVER = Long.MAX_VALUE;

    private final LongConsumer timer;
    private long at = NEVER;

    /** @param timer takes the delay until the next call of {@link #onFired}, in nanoseconds */
    TurnTimer(LongConsumer timer) {
        this.timer = timer;
    }

    /** Makes sure that the timer fires at the deadline or earlier. {@link Long#MAX_VALUE} sets no new time. */
    void set(long deadline, long now) {
        if (deadline == NEVER || (at != NEVER && at <= deadline && at > now)) {
            // Keep the earlier timer: the turn checks the deadline, and most deadlines move before they are due.
            return;
        }
        // Compare first: the difference overflows for Long.MIN_VALUE, which some parts use for "at once".
        at = Math.max(deadline, now);
        timer.accept(at - now);
    }

    /** Returns the delay of a timer that is due, in nanoseconds; 0 if none is due. */
    long lateness(long now) {
        return at == NEVER ? 0 : Math.max(0, now - at);
    }

    void onFired() {
        at = NEVER;
    }
}
