package synod.tree;

import org.jspecify.annotations.Nullable;

/** Error codes of ZooKeeper's client protocol that a server can send, with their numbers. */
public enum ErrorCode {
    /** Success. In a refused multi: an operation before the one that failed. */
    OK(0),
    /** The server accepts no such write now: it lacks disk space or memory, or cannot write its audit log. */
    SYSTEM_ERROR(-1),
    /** In a refused multi: an operation after the one that failed. It was not checked. */
    RUNTIME_INCONSISTENCY(-2),
    /** The server could not decode the request. */
    MARSHALLING_ERROR(-5),
    /** The operation is unknown, or this server does not support it. */
    UNIMPLEMENTED(-6),
    /** The server is busy and has not run the request. For clients that may not know {@link #THROTTLED_OP}. */
    OPERATION_TIMEOUT(-7),
    /** The path is malformed or reserved, or the arguments contradict each other. */
    BAD_ARGUMENTS(-8),
    /** The requested members could not form a quorum that is up to date. */
    NEW_CONFIG_NO_QUORUM(-13),
    /** Another change of members is in progress. */
    RECONFIG_IN_PROGRESS(-14),
    /** The znode, or the parent of the one to create or delete, does not exist. */
    NO_NODE(-101),
    /** The caller lacks the permission. */
    NO_AUTH(-102),
    /** The given version is not the current one. */
    BAD_VERSION(-103),
    /** The parent is ephemeral. */
    NO_CHILDREN_FOR_EPHEMERALS(-108),
    /** The znode to create exists. */
    NODE_EXISTS(-110),
    /** The znode to delete has children. */
    NOT_EMPTY(-111),
    /** The session is unknown, closing or closed. */
    SESSION_EXPIRED(-112),
    /** The access list is empty, or has an entry that no scheme accepts. */
    INVALID_ACL(-114),
    /** The server refused the credentials. */
    AUTH_FAILED(-115),
    /** The session has moved to another server. Never sent to a client. */
    SESSION_MOVED(-118),
    /** A write or a sync was sent to a read-only server. */
    NOT_READ_ONLY(-119),
    /** The request would create an ephemeral znode, and the local session cannot be upgraded. */
    EPHEMERAL_ON_LOCAL_SESSION(-120),
    /** The connection has no such watch. */
    NO_WATCHER(-121),
    /** Changes of members are disabled. */
    RECONFIG_DISABLED(-123),
    /** The server requires an identity that the connection does not have. */
    SESSION_CLOSED_REQUIRE_SASL_AUTH(-124),
    /** The request would exceed a hard quota. */
    QUOTA_EXCEEDED(-125),
    /** The request waited too long in a throttled server. */
    THROTTLED_OP(-127);

    private static final ErrorCode[] ALL = values();

    private final int code;

    ErrorCode(int code) {
        this.code = code;
    }

    /** Returns the number in the client protocol: zero or negative. */
    public int code() {
        return code;
    }

    /** Returns the constant with this number, or null if a server never sends it. */
    public static @Nullable ErrorCode of(int code) {
        for (ErrorCode error : ALL) {
            if (error.code == code) {
                return error;
            }
        }
        return null;
    }
}
