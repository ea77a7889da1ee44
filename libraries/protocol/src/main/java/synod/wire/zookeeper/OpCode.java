package synod.wire.zookeeper;

/** The numbers of operations in the headers of requests. Any other number is an unknown operation. */
public final class OpCode {
    /** An event of a watch. Only from the server to the client. */
    public static final int NOTIFICATION = 0;

    /** Creates a znode. The reply contains its path. */
    public static final int CREATE = 1;

    /** Deletes a znode. */
    public static final int DELETE = 2;

    /** Reads the Stat of a znode, or NoNode. */
    public static final int EXISTS = 3;

    /** Reads data and Stat. */
    public static final int GET_DATA = 4;

    /** Replaces the data. */
    public static final int SET_DATA = 5;

    /** Reads the access list and the Stat. */
    public static final int GET_ACL = 6;

    /** Replaces the access list. */
    public static final int SET_ACL = 7;

    /** Reads the names of the children. */
    public static final int GET_CHILDREN = 8;

    /** Waits until the server has all earlier writes. */
    public static final int SYNC = 9;

    /** Keeps the session open. */
    public static final int PING = 11;

    /** Reads the names of the children, and the Stat. */
    public static final int GET_CHILDREN2 = 12;

    /** Compares a version. Only inside a multi. */
    public static final int CHECK = 13;

    /** Executes several writes as one. */
    public static final int MULTI = 14;

    /** Creates a znode. The reply contains its path and Stat. */
    public static final int CREATE2 = 15;

    /** Changes the members of the ensemble. */
    public static final int RECONFIG = 16;

    /** Checks if the connection has a watch. */
    public static final int CHECK_WATCHES = 17;

    /** Removes watches of the connection. */
    public static final int REMOVE_WATCHES = 18;

    /** Creates a container. The reply contains its path and Stat. */
    public static final int CREATE_CONTAINER = 19;

    /** Internal to a server. From a client, it is an unknown operation. */
    public static final int DELETE_CONTAINER = 20;

    /** Creates a znode with a time to live. The reply contains its path and Stat. */
    public static final int CREATE_TTL = 21;

    /** Executes several reads in one state. */
    public static final int MULTI_READ = 22;

    /** Adds an identity to the connection. */
    public static final int AUTH = 100;

    /** Sets one-shot watches again after a reconnect. */
    public static final int SET_WATCHES = 101;

    /** Continues a SASL login. */
    public static final int SASL = 102;

    /** Reads the paths of the session's ephemerals. */
    public static final int GET_EPHEMERALS = 103;

    /** Reads the number of all descendants. */
    public static final int GET_ALL_CHILDREN_NUMBER = 104;

    /** Sets one-shot and persistent watches again after a reconnect. */
    public static final int SET_WATCHES2 = 105;

    /** Adds a persistent watch. */
    public static final int ADD_WATCH = 106;

    /** Reads the identities of the connection. */
    public static final int WHO_AM_I = 107;

    /** Reads the names of all children, or of the ephemeral or other ones. This and the next seven are from ClickHouse Keeper. */
    public static final int FILTERED_LIST = 500;

    /** Fails if a znode exists. */
    public static final int CHECK_NOT_EXISTS = 501;

    /** Creates a znode unless it exists. The reply contains its path. */
    public static final int CREATE_IF_NOT_EXISTS = 502;

    /** Deletes a subtree. */
    public static final int REMOVE_RECURSIVE = 503;

    /** Compares a version and a Stat. */
    public static final int CHECK_STAT = 504;

    /** Deletes a znode if that is possible. */
    public static final int TRY_REMOVE = 505;

    /** Like {@link #FILTERED_LIST}, with the Stat and the data of each child. */
    public static final int LIST_WITH_STAT_AND_DATA = 506;

    /** Reads the paths of all descendants. */
    public static final int LIST_RECURSIVE = 507;

    /** Calls another service of the log, such as the outcome registry. Only Synod has this operation. */
    public static final int SERVICE_CALL = 0x5359;

    /** Reads one page of children. Only Synod has this operation: see {@link PagedListing}. */
    public static final int LIST_PAGE = 0x535a;

    /** Ends the session. */
    public static final int CLOSE_SESSION = -11;

    /** The type of a failed result in the reply to a multi. */
    public static final int ERROR = -1;

    private OpCode() {}

    /**
     * Returns true if a request of this type sets the watches of a client again. It must never get an error: clients ignore that, and would
     * wait for their events for ever.
     */
    public static boolean restoresWatches(int type) {
        return type == SET_WATCHES || type == SET_WATCHES2;
    }

    /** Returns true if a request of this type changes replicated state, so the ensemble must order it. */
    public static boolean isWrite(int type) {
        return switch (type) {
            case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL, DELETE, SET_DATA, SET_ACL, MULTI -> true;
            case CREATE_IF_NOT_EXISTS, REMOVE_RECURSIVE, TRY_REMOVE -> true;
            default -> false;
        };
    }
}
