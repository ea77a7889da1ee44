package synod.client;

import java.util.List;

/** Errors with which a server can reply to a request. */
public enum ServerError {
    /** No error. */
    OK(0, "OK"),
    /** The server has failed to execute the request. */
    SYSTEM_ERROR(-1, "SystemError"),
    /** The server has found an inconsistency. */
    RUNTIME_INCONSISTENCY(-2, "RuntimeInconsistency"),
    /** The server cannot decode the request. */
    MARSHALLING_ERROR(-5, "MarshallingError"),
    /** The server does not know the operation, or the operation is disabled. */
    UNIMPLEMENTED(-6, "Unimplemented"),
    /** The server has given up waiting for the operation. */
    OPERATION_TIMEOUT(-7, "OperationTimeout"),
    /** An argument is invalid. */
    BAD_ARGUMENTS(-8, "BadArguments"),
    /** The session does not exist. */
    UNKNOWN_SESSION(-12, "UnknownSession"),
    /** Too few of the new members are connected and up to date. */
    NEW_CONFIG_NO_QUORUM(-13, "NewConfigNoQuorum"),
    /** Another change of the members is in progress. */
    RECONFIG_IN_PROGRESS(-14, "ReconfigInProgress"),
    /** The znode does not exist. */
    NO_NODE(-101, "NoNode"),
    /** The access list does not allow the operation to this client. */
    NO_AUTH(-102, "NoAuth"),
    /** The znode has another version. */
    BAD_VERSION(-103, "BadVersion"),
    /** An ephemeral znode cannot have children. */
    NO_CHILDREN_FOR_EPHEMERALS(-108, "NoChildrenForEphemerals"),
    /** The znode exists already. */
    NODE_EXISTS(-110, "NodeExists"),
    /** The znode has children. */
    NOT_EMPTY(-111, "NotEmpty"),
    /** The session has expired. */
    SESSION_EXPIRED(-112, "SessionExpired"),
    /** The access list is invalid. */
    INVALID_ACL(-114, "InvalidACL"),
    /** The server refused the credentials. */
    AUTH_FAILED(-115, "AuthFailed"),
    /** The session has connected to another server. */
    SESSION_MOVED(-118, "SessionMoved"),
    /** The server is read-only at present. */
    NOT_READ_ONLY(-119, "NotReadOnly"),
    /** A local session cannot have ephemeral znodes. */
    EPHEMERAL_ON_LOCAL_SESSION(-120, "EphemeralOnLocalSession"),
    /** The watch does not exist. */
    NO_WATCHER(-121, "NoWatcher"),
    /** The servers do not have {@code reconfigEnabled=true}. */
    RECONFIG_DISABLED(-123, "ReconfigDisabled"),
    /** The server requires a login. */
    SESSION_CLOSED_REQUIRE_AUTH(-124, "SessionClosedRequireSaslAuth"),
    /** The write would exceed a quota. */
    QUOTA_EXCEEDED(-125, "QuotaExceeded"),
    /** The server is overloaded and refused the request. */
    THROTTLED(-127, "ThrottledOp"),
    /** An error that this client does not know. */
    OTHER(Integer.MIN_VALUE, "Other");

    private static final List<ServerError> ALL = List.of(values());

    private final int number;
    private final String apiName;

    ServerError(int number, String apiName) {
        this.number = number;
        this.apiName = apiName;
    }

    /** Returns the name of the error in ZooKeeper's API. */
    public String apiName() {
        return apiName;
    }

    /** Returns the error with a number of the protocol; {@link #OTHER} if it is unknown. */
    public static ServerError of(int number) {
        for (ServerError each : ALL) {
            if (each.number == number) {
                return each;
            }
        }
        return OTHER;
    }
}
