package synod.wire.zookeeper;

import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/**
 * Answer to a {@link ConnectRequest}, as a client reads it.
 *
 * @param timeoutMillis session timeout that the server granted; 0 or less if the session has expired
 * @param sessionId number of the session
 * @param password secret that the client needs to resume the session
 * @param readOnly true if the server cannot write at present
 */
public record ConnectReply(int timeoutMillis, long sessionId, Bytes password, boolean readOnly) {
    /** Reads the first frame that a server sends, without its length. */
    public static ConnectReply decode(Bytes frame) throws MalformedBytesException {
        JuteReader in = new JuteReader(frame);
        in.readInt("protocolVersion");
        int timeoutMillis = in.readInt("timeOut");
        long sessionId = in.readLong("sessionId");
        Bytes password = in.readTextOrEmpty("passwd");
        boolean readOnly = in.remaining() > 0 && in.readBoolean("readOnly");
        return new ConnectReply(timeoutMillis, sessionId, password, readOnly);
    }

    /** Returns true if the server granted a session. */
    public boolean isGranted() {
        return timeoutMillis > 0;
    }
}
