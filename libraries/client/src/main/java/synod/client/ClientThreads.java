package synod.client;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Creates the threads of a client. They are platform threads, because busy virtual threads of the application could delay a virtual one.
 * The thread of an executor exists only while it has work, so nothing must be shut down, and results still arrive after a close.
 */
final class ClientThreads {
    private static final long IDLE_MILLIS = 1_000;

    private ClientThreads() {}

    /** Returns a daemon thread that inherits no thread-local values. */
    static Thread create(String name, Runnable task) {
        Thread thread = new Thread(null, task, name, 0, false);
        thread.setDaemon(true);
        return thread;
    }

    /** Returns an executor that runs one task after the other. The caller must limit their number. */
    static ThreadPoolExecutor serial(ThreadFactory factory) {
        ThreadPoolExecutor executor =
                new ThreadPoolExecutor(1, 1, IDLE_MILLIS, TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>(), factory);
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** Returns a timer. Its tasks must not run code of the application. */
    static ScheduledExecutorService timer() {
        ScheduledThreadPoolExecutor timer =
                new ScheduledThreadPoolExecutor(1, task -> create("synod-client-timer", task));
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(IDLE_MILLIS, TimeUnit.MILLISECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }
}
