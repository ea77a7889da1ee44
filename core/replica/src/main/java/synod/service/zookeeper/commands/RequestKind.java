package synod.service.zookeeper.commands;

import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/** The kinds of commands of the ZooKeeper service. The codes are part of the journal's format. */
enum RequestKind {
    /** An operation of a client on the tree. */
    OPERATION(1),
    /** Creates a session. */
    CREATE_SESSION(2),
    /** Attaches a session to a new connection. */
    ATTACH_SESSION(3),
    /** The client closes its session. */
    CLOSE_SESSION(4),
    /** The leader ends a session whose client was silent for the session's timeout. */
    EXPIRE_SESSION(5),
    /** The leader removes an empty container, or a znode whose time to live has passed. */
    REMOVE_LAPSED(6),
    /** Like {@link #OPERATION}, with hard limits of quotas. */
    BOUNDED_OPERATION(7),
    /** Makes a local session a session of the ensemble. */
    UPGRADE_SESSION(8),
    /** The operator gives up the way back to ZAB. */
    FINISH_MIGRATION(9),
    /** A command of log shipping. */
    SHIPPING(10),
    /** Like {@link #CREATE_SESSION}, with a range for the id and the hash of a random password. Needs feature level 2. */
    CREATE_WITH_HASH(11),
    /** Like {@link #ATTACH_SESSION}, with the hash in place of the password. Needs feature level 2. */
    ATTACH_WITH_HASH(12),
    /** Like {@link #UPGRADE_SESSION}, with the hash of a random password. Needs feature level 2. */
    UPGRADE_WITH_HASH(13),
    /** The leader begins or gives up the exchange of passwords before a switch to ZAB. Needs feature level 2. */
    SET_RETURNING(14),
    /** Like {@link #ATTACH_WITH_HASH}, but void if the session has got another attachment meanwhile. Needs feature level 4. */
    MOVE_SESSION(15),
    /** An operation or an upgrade that is void if its local session was refused meanwhile. Needs feature level 4. */
    OF_LOCAL_SESSION(16),
    /** An admin takes a session from its client. It gets no further connection, and so expires. Needs feature level 4. */
    REVOKE_SESSION(17),
    /** An admin purges the history of all changes so far. Needs feature level 7. */
    PURGE_HISTORY(18),
    /** The server of a session has not heard its client for the timeout, and may end it one timeout later. Needs feature level 7. */
    MARK_SILENT(19);

    /** Higher first bytes name the other services. So this byte comes before each code from its own value on. */
    private static final int EXTENDED = 15;

    private static final RequestKind[] BY_CODE = byCode();

    private final int code;

    RequestKind(int code) {
        this.code = code;
    }

    void write(ByteWriter out) {
        if (code >= EXTENDED) {
            out.writeByte(EXTENDED);
        }
        out.writeByte(code);
    }

    static RequestKind read(ByteReader in) throws MalformedBytesException {
        int first = in.readByte();
        int code = first == EXTENDED ? in.readByte() : first;
        if (code < 1 || code >= BY_CODE.length) {
            throw new MalformedBytesException("unknown kind of request " + code);
        }
        return BY_CODE[code];
    }

    private static RequestKind[] byCode() {
        RequestKind[] kinds = new RequestKind[values().length + 1];
        for (RequestKind kind : values()) {
            kinds[kind.code] = kind;
        }
        kinds[0] = OPERATION;
        return kinds;
    }
}
