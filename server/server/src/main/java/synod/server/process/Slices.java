package synod.server.process;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a tiny step on the event loop, such as the copy of one path, and lets the loop serve its sockets in between. */
public final class Slices {
    private static final Logger log = LoggerFactory.getLogger("admin");
    private static final int STEPS = 512;

    /** The loop would run a task without a delay before it looks at its sockets. */
    private static final long PAUSE_MICROS = 100;

    private Slices() {}

    /**
     * Runs the first slice at once, and schedules the others. For the event loop only.
     *
     * @param begin returns the step, which returns true after its last run
     * @param end receives false if the work has failed, which the log then explains
     */
    public static void run(ScheduledExecutorService loop, Supplier<BooleanSupplier> begin, Consumer<Boolean> end) {
        BooleanSupplier step;
        try {
            step = begin.get();
        } catch (RuntimeException e) {
            fail(e, end);
            return;
        }
        slice(loop, step, end);
    }

    private static void fail(RuntimeException cause, Consumer<Boolean> end) {
        log.error("cannot complete the list for a command", cause);
        end.accept(false);
    }

    /** Runs a task after the event loop has served its sockets. */
    @SuppressWarnings("FutureReturnValueIgnored") // The task ends with the event loop.
    public static void later(ScheduledExecutorService loop, Runnable task) {
        loop.schedule(task, PAUSE_MICROS, TimeUnit.MICROSECONDS);
    }

    private static void slice(ScheduledExecutorService loop, BooleanSupplier step, Consumer<Boolean> end) {
        boolean isDone = false;
        try {
            for (int i = 0; i < STEPS && !isDone; i++) {
                isDone = step.getAsBoolean();
            }
        } catch (RuntimeException e) {
            fail(e, end);
            return;
        }
        if (isDone) {
            end.accept(true);
        } else {
            later(loop, () -> slice(loop, step, end));
        }
    }
}
