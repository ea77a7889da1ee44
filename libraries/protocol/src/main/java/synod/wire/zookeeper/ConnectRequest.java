package synod.wire.zookeeper;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/**
 * The first frame of a connection. It requests a new session, or continues an existing one.
 *
 * @param protocolVersion ignored; clients send 0
 * @param lastZxidSeen the highest zxid that the client has seen; a server with an older state must not serve the client
 * @param timeoutMillis the session timeout that the client requests
 * @param sessionId the session to continue, or 0 for a new one
 * @param password the password of the session; any length, or null
 * @param readOnly true if the client accepts a read-only server; false if the frame does not contain the value
 * @param saidReadOnly true if the client's frame has the readOnly byte; only then the reply has it too
 * @param acceptsRefusals true if the client marks the requests that a busy server may refuse, with {@link #REFUSABLE_XID}. This is an extension
 *     of Synod after the end of the record, which Apache ZooKeeper ignores. The frame then has the readOnly byte too. Such a client also
 *     gets {@link ReplyEncoder#aclAndLifetime}
 */
public record ConnectRequest(
        int protocolVersion,
        long lastZxidSeen,
        int timeoutMillis,
        long sessionId,
        @Nullable Bytes password,
        boolean readOnly,
        boolean saidReadOnly,
        boolean acceptsRefusals) {
    /** The word after the record: "SYN" and one bit for each extension. */
    static final int EXTENSIONS = 0x53594e00;

    static final int ACCEPTS_REFUSALS = 1;

    /** The bit in the xid of a request that the server may refuse, if the client accepts refusals. */
    public static final int REFUSABLE_XID = 1 << 30;

    private static final int EXTENSION_BITS = 0xff;

    /** Creates a request without extensions. */
    public ConnectRequest(
            int protocolVersion,
            long lastZxidSeen,
            int timeoutMillis,
            long sessionId,
            @Nullable Bytes password,
            boolean readOnly,
            boolean saidReadOnly) {
        this(protocolVersion, lastZxidSeen, timeoutMillis, sessionId, password, readOnly, saidReadOnly, false);
    }

    /** Returns the same request of a client that repeats refused requests. */
    public ConnectRequest withRefusals() {
        return new ConnectRequest(
                protocolVersion, lastZxidSeen, timeoutMillis, sessionId, password, readOnly, true, true);
    }

    /** Returns the same request with another password. */
    public ConnectRequest withPassword(Bytes other) {
        return new ConnectRequest(
                protocolVersion,
                lastZxidSeen,
                timeoutMillis,
                sessionId,
                other,
                readOnly,
                saidReadOnly,
                acceptsRefusals);
    }

    /** Reads the body of the first frame, without its length. Ignores unknown bytes after the record. */
    public static ConnectRequest decode(Bytes frame) throws MalformedBytesException {
        JuteReader in = new JuteReader(frame);
        int protocolVersion = in.readInt("protocolVersion");
        long lastZxidSeen = in.readLong("lastZxidSeen");
        int timeoutMillis = in.readInt("timeOut");
        long sessionId = in.readLong("sessionId");
        Bytes password = in.readBuffer("passwd");
        boolean saidReadOnly = in.remaining() > 0;
        boolean readOnly = saidReadOnly && in.readBoolean("readOnly");
        int word = in.remaining() >= Integer.BYTES ? in.readInt("extensions") : 0;
        boolean acceptsRefusals = (word & ~EXTENSION_BITS) == EXTENSIONS && (word & ACCEPTS_REFUSALS) != 0;
        return new ConnectRequest(
                protocolVersion,
                lastZxidSeen,
                timeoutMillis,
                sessionId,
                password,
                readOnly,
                saidReadOnly,
                acceptsRefusals);
    }
}
