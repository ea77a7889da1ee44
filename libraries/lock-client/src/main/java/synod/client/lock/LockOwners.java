package synod.client.lock;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Warns if a thread requests a lock that it holds. The request still goes out, because the thread may have passed its lock to
 * another one that will release it. Thread-safe.
 */
final class LockOwners {
    private static final long WARNING_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Owner(Thread thread, String path, boolean isShared) {}

    private final Map<Owner, Integer> held = new ConcurrentHashMap<>();
    private long nextWarningNanos = System.nanoTime();

    void onRequest(String path, LockOptions options) {
        Thread thread = Thread.currentThread();
        boolean waitsForItself = held.containsKey(new Owner(thread, path, false))
                || (!options.isShared() && held.containsKey(new Owner(thread, path, true)));
        if (waitsForItself && mayWarn()) {
            ClientLog.warn(
                    "thread " + thread.getName() + " requests " + path
                            + ", which it already holds. Locks are not reentrant,"
                            + " so it waits for itself. Pass the HeldLock on instead of acquiring it again",
                    null);
        }
    }

    private synchronized boolean mayWarn() {
        long now = System.nanoTime();
        if (now - nextWarningNanos < 0) {
            return false;
        }
        nextWarningNanos = now + WARNING_PAUSE_NANOS;
        return true;
    }

    /** Records that this thread holds a lock, and returns the action for its release. */
    Runnable onGrant(String path, LockOptions options) {
        Owner owner = new Owner(Thread.currentThread(), path, options.isShared());
        held.merge(owner, 1, Integer::sum);
        return () -> held.computeIfPresent(owner, (same, count) -> count == 1 ? null : count - 1);
    }
}
