package synod.locking;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.locking.Pending.Done;

/**
 * The calls to the master on which the decisions depend. Each method sends one request. {@link CallRetries} takes any other call.
 *
 * @param <N> a node with its content
 */
public interface CallPort<N> {
    /**
     * One attempt of a call.
     *
     * @param limitNanos the time after which it fails with {@link Refusal.Kind#UNKNOWN_OUTCOME}
     */
    record Attempt(SessionId session, long limitNanos) {}

    /** The additional effect of a read at the master. */
    enum Wish {
        /** None. */
        NOTHING,
        /** The client wants to cache the result. */
        CACHE,
        /** It also wants an event after the next change. */
        CACHE_AND_OBSERVE,
        /** It also wants the master to keep the node. */
        CACHE_AND_USE
    }

    /**
     * The result of a read.
     *
     * @param mayCache true if the master will invalidate it before a change
     */
    record Read<N>(Optional<N> node, boolean mayCache) {}

    /**
     * The properties of a new node.
     *
     * @param isForLock true if the master deletes the node when its lock is no longer used
     */
    record NodeKind(boolean isDirectory, boolean isEphemeral, boolean isForLock) {}

    /** The properties of a request for a lock. */
    record LockKind(boolean isShared, int delayMillis, boolean hasFence) {}

    /**
     * A granted lock.
     *
     * @param fencePath null if the lock has no fence
     */
    record Grant(
            LockHandle handle, long generation, @Nullable String fencePath, int fenceVersion) {}

    /** Returns the instance of a node. */
    long instance(N node);

    /** Reads a node. */
    Pending<Read<N>> read(Attempt attempt, String path, Wish wish);

    /** Creates an empty node, and returns its instance. */
    Pending<Long> create(Attempt attempt, String path, NodeKind kind);

    /** Reports that the client does not use a node any longer. */
    Pending<Done> closeNode(Attempt attempt, long instance);

    /**
     * Asks for a lock.
     *
     * @param waitMillis the time that the request may wait at the master; null for no limit
     */
    Pending<Grant> acquire(Attempt attempt, LockHandle handle, LockKind kind, @Nullable Long waitMillis);

    /** Releases a lock, or withdraws the request. */
    Pending<Done> release(Attempt attempt, LockHandle handle);
}
