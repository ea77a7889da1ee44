package synod.client.lock;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Threads of a client that call listeners, or that finish calls for which the caller does not wait. */
final class ClientTasks implements AutoCloseable {
    /** Work that may call the master. */
    interface Task {
        void run() throws InterruptedException;
    }

    private final ThreadPoolExecutor threads;

    /** Creates one thread, which runs the tasks in their order. */
    ClientTasks(String name) {
        this(1, task -> daemon(task, name));
    }

    private ClientTasks(int count, ThreadFactory factory) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        threads = new ThreadPoolExecutor(count, count, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), task -> {
            Thread created = factory.newThread(task);
            created.setContextClassLoader(loader);
            return created;
        });
        threads.allowCoreThreadTimeOut(true);
    }

    /** Creates virtual threads that run up to {@code count} tasks at the same time, in any order. */
    static ClientTasks concurrent(String name, int count) {
        return new ClientTasks(
                count,
                Thread.ofVirtual()
                        .name(name)
                        .inheritInheritableThreadLocals(false)
                        .factory());
    }

    /** Returns a thread without the inheritable thread-local variables of the caller, because it also works for others. */
    static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(null, task, name, 0, false);
        thread.setDaemon(true);
        return thread;
    }

    /** Queues a task. Unexpected failures go to the handler for uncaught exceptions. */
    void add(Task task) {
        try {
            threads.execute(() -> run(task));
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

    /** Ends the threads after the waiting tasks. */
    @Override
    public void close() {
        threads.shutdown();
    }
}
