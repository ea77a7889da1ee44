package synod.server.loop;

import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Timer of the event loop. The loop sets it at the end of every turn. For the event loop only. */
// Ignore the futures of scheduled tasks: the loop never needs their results.
@SuppressWarnings("FutureReturnValueIgnored")
final class LoopTimer {
    private static final long NEVER = Long.MAX_VALUE;

    private final SingleThreadEventLoop loop;
    private final Runnable task;
    private long at = NEVER;
    private @Nullable ScheduledFuture<?> scheduled;

    /** @param task runs at the deadline or earlier; it must call {@link #fired} first */
    LoopTimer(SingleThreadEventLoop loop, Runnable task) {
        this.loop = loop;
        this.task = task;
    }

    /** Sets the time of the next run. {@link Long#MAX_VALUE} sets no new time. */
    void set(long deadline, long now) {
        if (deadline == NEVER || (at != NEVER && at <= deadline && at > now)) {
            // Keep the earlier timer: the task checks its deadline, and most deadlines move before they are due.
            return;
        }
        ScheduledFuture<?> earlier = scheduled;
        if (earlier != null) {
            earlier.cancel(false);
        }
        // Compare first: the difference overflows for Long.MIN_VALUE, which some parts use for "at once".
        if (deadline <= now) {
            scheduled = null;
            at = now;
            loop.execute(task);
        } else {
            at = deadline;
            scheduled = loop.schedule(task, deadline - now, TimeUnit.NANOSECONDS);
        }
    }

    /** Returns the delay of a task that is due, in nanoseconds; 0 if no task is due. */
    long lateness(long now) {
        return at == NEVER ? 0 : Math.max(0, now - at);
    }

    void fired() {
        at = NEVER;
        scheduled = null;
    }
}
