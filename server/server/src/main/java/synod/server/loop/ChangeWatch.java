package synod.server.loop;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Runs an action after a change, at most once per interval. Without a change it sets no timer. For the event loop only. */
final class ChangeWatch {
    private final EventExecutor loop;
    private final long intervalNanos;
    private final LongSupplier version;
    private final Runnable action;
    private long seen;
    private long ranAt;
    private boolean isPlanned;

    ChangeWatch(EventExecutor loop, long intervalNanos, LongSupplier version, Runnable action) {
        this.loop = loop;
        this.intervalNanos = intervalNanos;
        this.version = version;
        this.action = action;
    }

    /** Plans a run if the version has changed since the last one. */
    @SuppressWarnings("FutureReturnValueIgnored") // The task ends with the event loop.
    void check() {
        if (!isPlanned && version.getAsLong() != seen && !loop.isShuttingDown()) {
            isPlanned = true;
            loop.schedule(this::run, ranAt + intervalNanos - loop.ticker().nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    void run() {
        isPlanned = false;
        ranAt = loop.ticker().nanoTime();
        seen = version.getAsLong();
        action.run();
    }
}
