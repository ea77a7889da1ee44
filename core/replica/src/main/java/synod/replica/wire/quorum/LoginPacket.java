package synod.replica.wire.quorum;

import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/**
 * One step of a SASL login between two servers. Synod's peer port uses the same packets as ZooKeeper's ports.
 *
 * <pre>
 * long magic | int status | int length, token
 * </pre>
 *
 * <p>The length -1 stands for an empty token too.
 */
public record LoginPacket(Status status, Bytes token) {
    /** State of the login. The server that dials always sends {@link #CONTINUES}. */
    public enum Status {
        FAILED(-1),
        CONTINUES(0),
        SUCCEEDED(1);

        private final int code;

        Status(int code) {
            this.code = code;
        }
    }

    /** The number of bytes that {@link #isAtStartOf} needs. */
    public static final int MAGIC_BYTES = Long.BYTES;

    /** The maximum length of a token. A ticket of Active Directory contains the groups of its principal. */
    public static final int MAX_TOKEN_BYTES = 64 * 1024;

    private static final long MAGIC = 0x5f2435013501edccL;
    private static final int HEADER_BYTES = MAGIC_BYTES + 2 * Integer.BYTES;

    /** Returns the bytes of this packet. */
    public Bytes encoded() {
        ByteWriter out = new ByteWriter(length());
        out.writeLong(MAGIC);
        out.writeInt(status.code);
        out.writeSized(token);
        return out.toBytes();
    }

    /** Returns the length in bytes. */
    public int length() {
        return HEADER_BYTES + token.length();
    }

    /** Returns true if these bytes begin with the magic number of a packet. */
    public static boolean isAtStartOf(Bytes received) throws MalformedBytesException {
        return new ByteReader(received).readLong() == MAGIC;
    }

    /**
     * Reads the packet at the start of these bytes, or returns null if it is not complete yet.
     *
     * @throws MalformedBytesException if the bytes are no packet
     */
    public static @Nullable LoginPacket read(Bytes received) throws MalformedBytesException {
        if (received.length() < HEADER_BYTES) {
            return null;
        }
        ByteReader in = new ByteReader(received);
        if (in.readLong() != MAGIC) {
            throw new MalformedBytesException("the bytes are no step of a login");
        }
        Status status = status(in.readInt());
        int length = in.readInt();
        if (length < -1 || length > MAX_TOKEN_BYTES) {
            throw new MalformedBytesException(
                    "a token has " + length + " bytes, and the maximum is " + MAX_TOKEN_BYTES);
        }
        return in.remaining() < length
                ? null
                : new LoginPacket(
                        status, Bytes.wrap(in.readBytes(Math.max(0, length)).toArray()));
    }

    private static Status status(int code) throws MalformedBytesException {
        for (Status status : Status.values()) {
            if (status.code == code) {
                return status;
            }
        }
        throw new MalformedBytesException("a step of a login has the unknown status " + code);
    }
}
