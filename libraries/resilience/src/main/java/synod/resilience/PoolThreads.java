package synod.resilience;

import java.util.concurrent.ThreadFactory;

/** Creates daemon threads that take nothing from the caller who happens to need one first, because they serve all callers. */
final class PoolThreads implements ThreadFactory {
    private final String name;
    private final ClassLoader loader = Thread.currentThread().getContextClassLoader();

    PoolThreads(String name) {
        this.name = name;
    }

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = new Thread(null, task, name, 0, false);
        thread.setContextClassLoader(loader);
        thread.setDaemon(true);
        return thread;
    }
}
