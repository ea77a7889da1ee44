package synod.resilience;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Environment with the clock of this machine. Its threads are daemons and end when they are idle. */
final class SystemEnvironment implements Environment {
    private static final long IDLE_SECONDS = 10;

    private final ScheduledThreadPoolExecutor timers =
            new ScheduledThreadPoolExecutor(1, new PoolThreads("resilience-timer"));
    private final ThreadPoolExecutor workers = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            new PoolThreads("resilience-worker"));

    SystemEnvironment() {
        timers.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timers.allowCoreThreadTimeOut(true);
        // Most timers are timeouts of calls that succeed. They must not stay in memory until they are due.
        timers.setRemoveOnCancelPolicy(true);
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public double random() {
        return ThreadLocalRandom.current().nextDouble();
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        // A callback that blocked the only timer thread would stop the timeouts of all commands.
        ScheduledFuture<?> timer = timers.schedule(() -> workers.execute(task), delayNanos, TimeUnit.NANOSECONDS);
        return () -> timer.cancel(false);
    }

    @Override
    public void execute(Runnable task) {
        workers.execute(task);
    }

    @Override
    public Runnable take(BlockingQueue<Runnable> tasks) throws InterruptedException {
        return tasks.take();
    }
}
