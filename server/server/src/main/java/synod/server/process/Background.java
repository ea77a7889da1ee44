package synod.server.process;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Thread for work that may block and is not urgent, such as name lookups and folder sizes. Its queue has room for
 * {@value #QUEUE} tasks. When the queue is full, a new task is dropped; the caller must ask again later.
 */
public final class Background implements Executor, AutoCloseable {
    private static final int QUEUE = 1024;
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);
    private static final Logger log = LoggerFactory.getLogger("synod");

    private final ThreadPoolExecutor threads;

    /** The thread starts with its first task. */
    public Background() {
        this("synod-background");
    }

    /** Uses a thread with another name, for work that must not wait behind other tasks. */
    public Background(String name) {
        threads = new ThreadPoolExecutor(
                1,
                1,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(QUEUE),
                work -> {
                    Thread thread = new Thread(work, name);
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        threads.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(() -> run(task));
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RejectedExecutionException e) {
            // While the server stops, the event loop no longer accepts results. They are not needed then.
            if (!threads.isShutdown()) {
                throw e;
            }
        }
    }

    /** Runs the task and returns true, or returns false if the queue is full. Only one thread may call this method. */
    public boolean offer(Runnable task) {
        boolean hasRoom = threads.getQueue().remainingCapacity() > 0;
        if (hasRoom) {
            execute(task);
        }
        return hasRoom;
    }

    /** Takes no more tasks, and waits briefly for the present ones. They may write into a folder that another server opens next. */
    public void closeAndWait() {
        close();
        if (!awaitEnd(CLOSE_LIMIT)) {
            log.info("stopping without waiting for a slow name lookup or file");
        }
    }

    /** Returns true if all tasks of this closed thread end in this time. */
    boolean awaitEnd(Duration limit) {
        try {
            return threads.awaitTermination(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
