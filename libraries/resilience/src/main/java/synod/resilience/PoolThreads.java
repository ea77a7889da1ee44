package synod.resilience;

import java.security.PrivilegedAction;
import java.util.concurrent.ThreadFactory;

/** Creates daemon threads that take nothing from the caller who happens to need one first, because they serve all callers. */
final class PoolThreads implements ThreadFactory {
    /** Up to this version of Java, a new thread can inherit the JAAS subject of its creator. */
    private static final int LAST_WITH_INHERITED_SUBJECT = 23;

    private final String name;
    private final ClassLoader loader = Thread.currentThread().getContextClassLoader();

    PoolThreads(String name) {
        this.name = name;
    }

    @Override
    @SuppressWarnings("removal") // Nothing else drops the subject, and newer versions of Java do not reach the call.
    public Thread newThread(Runnable task) {
        PrivilegedAction<Thread> create = () -> new Thread(null, task, name, 0, false);
        Thread thread = Runtime.version().feature() <= LAST_WITH_INHERITED_SUBJECT
                ? java.security.AccessController.doPrivileged(create)
                : create.run();
        thread.setContextClassLoader(loader);
        thread.setDaemon(true);
        return thread;
    }
}
