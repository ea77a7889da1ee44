package synod.service.locks.state;

import synod.kernel.MalformedBytesException;

/** The result of a request or a command. All results except {@link #OK} and {@link #WAITING} mean that nothing has changed. */
public enum LockStatus {
    /** The command took effect. */
    OK(1),
    /** The lock is not free, and the request waits for it. */
    WAITING(2),
    /** The lock is not free, and the request must not wait. */
    LOCKED(3),
    /** Another master has taken over since the command was admitted. The client can send it again. */
    OTHER_LEADERSHIP(4),
    /** The session does not exist, or it has ended. */
    NO_SESSION(5),
    /** The node does not exist, or it was deleted. A new node with the same name is a different node. */
    NO_NODE(6),
    /** The parent of a new node does not exist, or it is a file. */
    NO_DIRECTORY(7),
    /** A node with this name exists. */
    EXISTS(8),
    /** A directory with children cannot be deleted. */
    NOT_EMPTY(9),
    /** The access lists of the node do not permit the operation. */
    NO_PERMISSION(10),
    /** The content or the access list has changed: its generation is not the expected one. */
    CHANGED(11),
    /** The handle neither holds the lock nor waits for it. */
    NOT_HELD(12),
    /** The name is not valid or too long. */
    BAD_NAME(13),
    /** The content of a file is too long. */
    TOO_LONG(14),
    /** The arguments contradict each other or the kind of the node. */
    BAD_ARGUMENT(15),
    /** This server is not the master. */
    NOT_MASTER(16),
    /** A new master waits for a session that concerns this call, or a change must wait for the end of a {@link CellDelay}. */
    TAKING_OVER(17),
    /** The client observes too many nodes, or the cell has too many sessions, keys or requests for locks. */
    TOO_MANY(18),
    /** The subtree, the owner or the cell would exceed its quota. */
    OVER_QUOTA(19),
    /** The bytes are no sequencer, or this cell has not signed them. */
    BAD_SEQUENCER(20),
    /** The client wants another cell. */
    UNKNOWN_CELL(21),
    /** The client needs another version of the protocol. */
    OTHER_VERSION(22),
    /** Too many calls wait at this server. The client can send the call again. */
    BUSY(23),
    /** The ensemble is a mirror or a fenced source. */
    READ_ONLY(24);

    private final int code;

    LockStatus(int code) {
        this.code = code;
    }

    /**
     * Returns the result with a number.
     *
     * @throws MalformedBytesException if there is none
     */
    public static LockStatus of(int code) throws MalformedBytesException {
        for (LockStatus status : values()) {
            if (status.code == code) {
                return status;
            }
        }
        throw new MalformedBytesException("a result of a lock request with number " + code);
    }

    /** Returns the number of this result in replies. */
    public int code() {
        return code;
    }
}
