package synod.service.locks.master;

import org.jspecify.annotations.Nullable;
import synod.service.zookeeper.ClientNote.AuditedCall;

/** A call of a client, or of the master itself, that waits for the log. */
final class LockCall {
    private static final long MILLISECOND = 1_000_000L;

    /** The connection that gets the reply; 0 for the master itself. */
    final long connection;

    final long number;

    /** Answers when the state is new enough; null if the client has sent a command. */
    final @Nullable Runnable read;

    /** The change that the command makes; null if no cache can contain the old state. */
    CacheInvalidation.@Nullable HeldChange change;

    /** The note that the result completes; null if the call is not audited. */
    @Nullable
    AuditedCall audit;

    /** True if the log has the command. */
    boolean isSubmitted;

    /** True if the command withdraws a request for a lock whose time is over. */
    boolean isGivingUp;

    /** The fail-over that waits for this release of a forgotten handle; null for most calls. */
    @Nullable
    FailOver awaitedBy;

    /** The time at which the client does not want to wait for the lock any longer. */
    long untilNanos = Long.MAX_VALUE;

    LockCall(long connection, long number, @Nullable Runnable read) {
        this.connection = connection;
        this.number = number;
        this.read = read;
    }

    static LockCall of(LockCaller caller) {
        return new LockCall(caller.connection(), caller.call(), null);
    }

    /** Returns the same call, which waits for the state instead of a command. */
    LockCall reading(Runnable answer) {
        return new LockCall(connection, number, answer);
    }

    /**
     * Sets the time to wait for a lock.
     *
     * @param limitMillis negative for no limit
     */
    LockCall waiting(long limitMillis, long now) {
        boolean isLimited = limitMillis >= 0 && limitMillis < (Long.MAX_VALUE - now) / MILLISECOND;
        untilNanos = isLimited ? now + limitMillis * MILLISECOND : Long.MAX_VALUE;
        return this;
    }
}
