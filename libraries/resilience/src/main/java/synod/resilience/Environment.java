package synod.resilience;

import java.util.concurrent.BlockingQueue;

/** Clock, timers and random numbers of all commands. Tests use {@link VirtualTime} instead of the real ones. */
public interface Environment {
    /** Returns monotonic time. Changes of the wall clock do not affect it. */
    long nanoTime();

    /** Returns a random number from 0, inclusive, to 1, exclusive. */
    double random();

    /**
     * Runs a task after a delay. It is short, unless it completes a future and a callback of the application blocks.
     *
     * @return cancels the task, if it has not started yet
     */
    Runnable schedule(long delayNanos, Runnable task);

    /** Runs a task that may block on a thread of its own. */
    void execute(Runnable task);

    /** Waits for the next task in a queue and removes it. */
    Runnable take(BlockingQueue<Runnable> tasks) throws InterruptedException;

    /** Returns an environment with the clock of this machine. It creates threads only when it needs them. */
    static Environment system() {
        return new SystemEnvironment();
    }
}
