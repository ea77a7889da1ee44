package synod.resilience;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Environment for tests. Its clock moves only when the test advances it, or when a call waits. The same seed gives the same
 * run.
 *
 * <p>Timers run in the thread that advances the clock.
 */
public final class VirtualTime implements Environment {
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::number));
    private final SplittableRandom random;
    private long nowNanos;
    private long scheduled;

    /** Creates a clock that starts at 0. */
    public VirtualTime(long seed) {
        random = new SplittableRandom(seed);
    }

    private record Task(long atNanos, long number, Runnable action) {}

    @Override
    public synchronized long nanoTime() {
        return nowNanos;
    }

    @Override
    public synchronized double random() {
        return random.nextDouble();
    }

    @Override
    public synchronized Runnable schedule(long delayNanos, Runnable action) {
        Task task = new Task(nowNanos + Math.max(0, delayNanos), scheduled++, action);
        tasks.add(task);
        return () -> cancel(task);
    }

    private synchronized void cancel(Task task) {
        tasks.remove(task);
    }

    @Override
    public void execute(Runnable task) {
        schedule(0, task);
    }

    /** Runs timers, and advances the clock to them, until the queue has a task. */
    @Override
    public Runnable take(BlockingQueue<Runnable> queue) {
        for (Runnable task = queue.poll(); ; task = queue.poll()) {
            if (task != null) {
                return task;
            }
            Task next = next(Long.MAX_VALUE);
            if (next == null) {
                throw new IllegalStateException("the call waits for ever: no timer is left");
            }
            next.action().run();
        }
    }

    /** Advances the clock, and runs all timers that become due in the meantime. */
    public void advance(Duration duration) {
        long until = nanoTime() + duration.toNanos();
        for (Task task = next(until); task != null; task = next(until)) {
            task.action().run();
        }
        moveTo(until);
    }

    private synchronized void moveTo(long nanos) {
        nowNanos = Math.max(nowNanos, nanos);
    }

    private synchronized @Nullable Task next(long untilNanos) {
        Task task = tasks.peek();
        if (task == null || task.atNanos() > untilNanos) {
            return null;
        }
        nowNanos = Math.max(nowNanos, task.atNanos());
        return tasks.remove();
    }
}
