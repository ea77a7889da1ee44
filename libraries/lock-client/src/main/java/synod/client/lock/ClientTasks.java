package synod.client.lock;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A thread of a client that calls listeners, or that finishes calls for which the caller does not wait. */
final class ClientTasks implements AutoCloseable {
    /** Work that may call the master. */
    interface Task {
        void run() throws InterruptedException;
    }

    private final ExecutorService thread;

    ClientTasks(String name) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        thread = new ThreadPoolExecutor(0, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), task -> {
            Thread created = daemon(task, name);
            created.setContextClassLoader(loader);
            return created;
        });
    }

    /** Returns a thread without the inheritable thread-local variables of the caller, because it also works for others. */
    static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(null, task, name, 0, false);
        thread.setDaemon(true);
        return thread;
    }

    /** Runs a task after all earlier ones. Unexpected failures go to the handler for uncaught exceptions. */
    void add(Task task) {
        try {
            thread.execute(() -> run(task));
        } catch (RejectedExecutionException e) {
            // The client is closed, and so is the session with its locks.
        }
    }

    private static void run(Task task) {
        try {
            task.run();
        } catch (SessionExpiredException e) {
            // The listeners of the state report this.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends the thread after the waiting tasks. */
    @Override
    public void close() {
        thread.shutdown();
    }
}
