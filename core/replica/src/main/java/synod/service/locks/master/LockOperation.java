package synod.service.locks.master;

import org.jspecify.annotations.Nullable;

/** An operation of a client. {@link LockRequest} describes the layout. */
public enum LockOperation {
    /** Opens a session. */
    OPEN_SESSION(1),
    /** Extends the lease of the session, and acknowledges events. The master answers late. */
    KEEP_ALIVE(2),
    /** Submits a {@link synod.service.locks.state.LockCommand} that does not acquire a lock. */
    COMMAND(3),
    /** Reads a node. */
    READ(4),
    /** Reports that the client does not use an ephemeral node any more. */
    CLOSE_NODE(5),
    /** Acquires a lock. The master answers when the client has the lock or does not want to wait any longer. */
    ACQUIRE(6),
    /** Lists the nodes in a directory. */
    LIST(7),
    /** Checks that a lock is still held as a sequencer describes. */
    CHECK(8),
    /** Lists the locks in use. */
    LOCKS(9),
    /** Describes the lock that a handle holds. */
    SEQUENCER(10),
    /** Reads the keys for sequencers. */
    KEYS(11),
    /** Lists the resources that each principal uses. */
    USAGE(12);

    private final int code;

    LockOperation(int code) {
        this.code = code;
    }

    /** Returns the number of this operation in requests. */
    public int code() {
        return code;
    }

    /** Returns the operation with a number, or null. */
    static @Nullable LockOperation of(int code) {
        for (LockOperation operation : values()) {
            if (operation.code == code) {
                return operation;
            }
        }
        return null;
    }
}
