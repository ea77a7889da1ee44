package synod.replica.log;

/** The reason why a server closes the connection of a client. */
public enum CloseReason {
    /** The client closed its session. */
    SESSION_CLOSED("the client closed its session"),
    /** The session has expired, because its client was silent. */
    SESSION_EXPIRED("the session has expired"),
    /** The client presented a session that does not exist, or a wrong password. */
    SESSION_REFUSED("unknown session or wrong password"),
    /** The session is served by a newer connection, here or at another server. */
    SESSION_MOVED("the session has moved to another connection"),
    /** An admin has revoked the session. It gets no connection until it has expired. */
    SESSION_REVOKED("an admin has ended the session, which expires after its timeout"),
    /** An admin moves idle clients to servers that have fewer. */
    BALANCED("an admin balances the clients of the servers"),
    /** The client sent bytes that are not of the protocol. */
    MALFORMED("malformed frame"),
    /** The client sent an operation that the protocol does not have. */
    UNKNOWN_OPERATION("unknown operation"),
    /** The credentials of the client were refused. */
    AUTHENTICATION_FAILED("authentication failed"),
    /** The client looks for another ensemble than this one. */
    OTHER_ENSEMBLE("the client expects another ensemble"),
    /** The client sent a request before it authenticated, which this server requires. */
    AUTHENTICATION_REQUIRED("the client has not authenticated, which this server requires"),
    /** This server has no leader. */
    NOT_SERVING("this server is not serving"),
    /** The leader has not confirmed the session in time, or the port had no room for the bytes that waited for that. */
    LEASE_ENDED("the session was not renewed in time, because its client or the leader was silent"),
    /** The client has seen a later state than this server has. */
    CLIENT_AHEAD("the client has seen a later zxid than this server has"),
    /** The requests of the client waited for a whole session timeout, because the server is busy or a limit is reached. */
    OVERLOADED("its requests waited too long, because the server is busy or a limit is reached"),
    /** The client has left replies or watch events unread, and the server needs their memory. */
    NOT_READING("the client does not read its replies and watch events"),
    /** The reply to a multi read would be too long. Clients split such a batch after a lost connection, and after no other error. */
    REPLY_TOO_LONG("the reply to a batch of reads would be too long"),
    /** The client has brought more watches from another server than there is memory for. */
    TOO_MANY_WATCHES("the memory for watches is full"),
    /** The memory for sessions is full. */
    TOO_MANY_SESSIONS("the memory for sessions is full"),
    /** This server can only read at present, and does not know the session. Other servers may know it. */
    SESSION_UNKNOWN_HERE("this server is in read-only mode and does not know the session"),
    /** There is a leader again, so the client can have a session that writes. */
    READ_ONLY_ENDED("this server can write again"),
    /** The ensemble is a mirror or a fenced source that does not accept the client, or this has just changed. */
    MIRROR("the ensemble is a mirror or fenced, or its role has changed"),
    /** A {@code sync} at a mirror has waited too long for the source. */
    SOURCE_UNREACHABLE("sync: this mirror did not catch up with its source in time"),
    /** This server cannot find out any more whether the requests of the connection took effect. */
    OUTCOME_UNKNOWN("this server does not know the outcome of the requests"),
    /** The ensemble returns to ZAB, and the client gets or shows the password that Apache ZooKeeper computes. */
    NEW_PASSWORD("the session needs the password of Apache ZooKeeper for the switch to ZAB");

    private final String text;

    CloseReason(String text) {
        this.text = text;
    }

    /** Returns the text for the log. */
    public String text() {
        return text;
    }

    /** Returns true if the last reply tells the client that it cannot count on its session. The unsent bytes then need no lease. */
    public boolean hasFinalReply() {
        return this == SESSION_CLOSED || this == AUTHENTICATION_FAILED || this == AUTHENTICATION_REQUIRED;
    }

    /** Returns true if the session has ended or may end at any moment, so that the bytes in the kernel must be dropped too. */
    public boolean resets() {
        return this == SESSION_EXPIRED || this == LEASE_ENDED;
    }
}
