package synod.client.lock;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/** A thread of a client that calls listeners, or that finishes calls for which the caller does not wait. */
final class ClientTasks implements AutoCloseable {
    /** Work that may call the master. */
    interface Task {
        void run() throws InterruptedException;
    }

    private final ExecutorService thread;

    ClientTasks(String name) {
        thread = Executors.newSingleThreadExecutor(task -> daemon(task, name));
    }

    static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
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
