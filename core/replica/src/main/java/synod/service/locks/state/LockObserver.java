package synod.service.locks.state;

/** Receives the results and the changes of a {@link LockTable}. The client side of each server registers one. */
public interface LockObserver {
    /** A change of a node that clients can observe. */
    enum Change {
        CREATED,
        DELETED,
        CONTENT,
        ACL
    }

    /** The cause of a session's end. */
    enum End {
        CLOSED,
        EXPIRED,
        /** The lease has run out after {@link LockCommand.Revoke}. */
        REVOKED,
        /** See {@link LockHandover}. */
        HANDED_OVER
    }

    /**
     * The current command has this result. Called once for each command, after all its changes.
     *
     * @param value the new session, the instance of the new node, the generation of the lock, or the new generation of the
     *     content or the access list; otherwise 0
     */
    default void onResult(LockCommand command, LockStatus status, long value) {}

    /** A request that has waited holds the lock now. */
    default void onGranted(LockNode node, LockHold hold) {}

    /** A lock delay begins. The master must end it with {@link LockCommand.EndDelay}. */
    default void onDelay(LockNode node, LockHold hold) {}

    /** A node has changed. {@code node} has the new state, or the last one if the node was deleted. */
    default void onChange(LockNode node, Change change) {}

    /** A server has begun to lead the log. Commands of earlier masters have no effect from now on. */
    default void onLeadership() {}

    /** A session has ended. */
    default void onSessionEnded(LockSession session, End cause) {}
}
