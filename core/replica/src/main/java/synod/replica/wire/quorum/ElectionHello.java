package synod.replica.wire.quorum;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;

/**
 * First message of a server that connects to the election port of another one.
 *
 * <pre>
 * long version | long server | int length, address
 * </pre>
 *
 * <p>The address is {@code host:port}, in UTF-8. With the second version, it can be a list that is separated by {@code |}.
 *
 * @param server number of the sender
 * @param address election address of the sender
 */
public record ElectionHello(long server, String address) {
    private static final long VERSION = -65536;
    private static final long VERSION_WITH_LIST = -65535;
    private static final int HEADER_BYTES = 2 * Long.BYTES + Integer.BYTES;
    private static final int MAX_ADDRESS_BYTES = 2048;

    /** Returns the message. ZooKeeper reads it with a single call, so it must arrive in one piece. */
    public Bytes encoded() {
        Bytes text = Bytes.wrap(address.getBytes(StandardCharsets.UTF_8));
        ByteWriter out = new ByteWriter(HEADER_BYTES + text.length());
        out.writeLong(VERSION);
        out.writeLong(server);
        out.writeSized(text);
        return out.toBytes();
    }

    /** Returns the length in bytes. */
    public int length() {
        return HEADER_BYTES + address.getBytes(StandardCharsets.UTF_8).length;
    }

    /**
     * Reads the message from the start of a connection, or returns null if it is not complete yet.
     *
     * @throws MalformedBytesException if the sender is no ZooKeeper server of version 3.5 or newer
     */
    public static @Nullable ElectionHello read(Bytes received) throws MalformedBytesException {
        ByteReader in = new ByteReader(received);
        // ZooKeeper 3.4 sends only its number.
        long first = in.remaining() < Long.BYTES ? VERSION : new ByteReader(received).readLong();
        if (first >= 0 && first <= NodeId.MAX_VALUE) {
            throw new MalformedBytesException("server " + first + " seems to run ZooKeeper 3.4, which cannot share an"
                    + " ensemble with Synod: see docs/move/migrate.md for other ways");
        }
        if (in.remaining() < HEADER_BYTES) {
            return null;
        }
        long version = in.readLong();
        if (version != VERSION && version != VERSION_WITH_LIST) {
            throw new MalformedBytesException("the sender uses another protocol (" + version + ")");
        }
        long server = in.readLong();
        int length = in.readInt();
        if (length < 1 || length > MAX_ADDRESS_BYTES) {
            throw new MalformedBytesException("the address of the sender has " + length + " bytes");
        }
        return in.remaining() < length
                ? null
                : new ElectionHello(server, new String(in.readBytes(length).toArray(), StandardCharsets.UTF_8));
    }
}
