package synod.client.lock;

import java.time.Duration;

/**
 * Options of a request for a lock.
 *
 * @param isShared true to share the lock with others that also share it
 * @param lockDelay the time that others must wait if this client fails while it holds the lock, at most 60 seconds. Use it for
 *     resources that do not check sequencers
 * @param hasFence true to get a {@link LockFence} for ZooKeeper clients; only for exclusive locks
 */
public record LockOptions(boolean isShared, Duration lockDelay, boolean hasFence) {
    /** An exclusive lock without a lock delay. */
    public static final LockOptions EXCLUSIVE = new LockOptions(false, Duration.ZERO, false);

    /** A shared lock without a lock delay. */
    public static final LockOptions SHARED = new LockOptions(true, Duration.ZERO, false);

    private static final long MAX_DELAY_MILLIS = 60_000;

    /** Checks the lock delay, and that only an exclusive lock has a fence. */
    public LockOptions {
        if (lockDelay.isNegative() || lockDelay.toMillis() > MAX_DELAY_MILLIS) {
            throw new IllegalArgumentException(
                    "a lock delay must be 0 to 60 seconds, not " + lockDelay.toMillis() + " ms");
        }
        if (isShared && hasFence) {
            throw new IllegalArgumentException("a shared lock has no fence: only an exclusive lock can have one");
        }
    }

    /** Returns the same options with another lock delay. */
    public LockOptions withLockDelay(Duration delay) {
        return new LockOptions(isShared, delay, hasFence);
    }

    /**
     * Returns the same options with a fence for ZooKeeper clients.
     *
     * @throws IllegalArgumentException if the lock is shared
     */
    public LockOptions withFence() {
        return new LockOptions(isShared, lockDelay, true);
    }
}
