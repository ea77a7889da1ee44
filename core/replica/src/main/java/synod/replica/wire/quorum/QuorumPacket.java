package synod.replica.wire.quorum;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Identity;

/**
 * Record of ZooKeeper's protocol between servers.
 *
 * <pre>
 * int type | long zxid | int length, data | int count, identities
 * </pre>
 *
 * <p>A length or count of -1 means null. An identity consists of two strings.
 *
 * @param type number of the kind of packet
 * @param zxid meaning depends on the type
 * @param data null and empty differ
 * @param identities the identities of a client, which only forwarded requests have
 */
public record QuorumPacket(int type, long zxid, @Nullable Bytes data, List<Identity> identities) {
    private static final int NULL = -1;
    private static final int DATA_OFFSET = Integer.BYTES + Long.BYTES;
    private static final int MAX_IDENTITIES = 1000;

    /** Copies the list. */
    public QuorumPacket {
        identities = List.copyOf(identities);
    }

    /** Creates a packet without identities. */
    public QuorumPacket(int type, long zxid, @Nullable Bytes data) {
        this(type, zxid, data, List.of());
    }

    /** Appends this packet. */
    public void write(ByteWriter out) {
        out.writeInt(type);
        out.writeLong(zxid);
        if (data == null) {
            out.writeInt(NULL);
        } else {
            out.writeSized(data);
        }
        out.writeInt(identities.isEmpty() ? NULL : identities.size());
        for (Identity identity : identities) {
            out.writeSized(identity.scheme());
            out.writeSized(identity.id());
        }
    }

    /** Returns this packet as bytes. */
    public Bytes encoded() {
        ByteWriter out = new ByteWriter(DATA_OFFSET + 2 * Integer.BYTES + (data == null ? 0 : data.length()));
        write(out);
        return out.toBytes();
    }

    /**
     * Returns the size of the first packet, or -1 if the packet is not complete yet.
     *
     * @param received the bytes that have arrived
     * @param maxBytes maximum length of the data and of each string
     * @throws MalformedBytesException if a length is not valid. No more bytes of the connection can be read then
     */
    public static int size(Bytes received, int maxBytes) throws MalformedBytesException {
        int end = endOfBuffer(received, DATA_OFFSET, maxBytes);
        if (end < 0 || received.length() < end + Integer.BYTES) {
            return -1;
        }
        int identities = intAt(received, end);
        if (identities < NULL || identities > MAX_IDENTITIES) {
            throw new MalformedBytesException("a packet has " + identities + " identities");
        }
        end += Integer.BYTES;
        for (int i = 0; i < 2 * identities && end >= 0; i++) {
            end = endOfBuffer(received, end, maxBytes);
            if (end > 2L * maxBytes) {
                throw new MalformedBytesException("the identities of a packet are too long");
            }
        }
        return end <= received.length() ? end : -1;
    }

    /** Returns the position after the buffer at {@code offset}, or -1 if its length has not arrived yet. */
    private static int endOfBuffer(Bytes received, int offset, int maxBytes) throws MalformedBytesException {
        if (received.length() < offset + Integer.BYTES) {
            return -1;
        }
        int length = intAt(received, offset);
        if (length < NULL || length > maxBytes) {
            throw new MalformedBytesException("a packet has a buffer with the length " + length);
        }
        return offset + Integer.BYTES + Math.max(0, length);
    }

    private static int intAt(Bytes bytes, int offset) throws MalformedBytesException {
        return new ByteReader(bytes.slice(offset, Integer.BYTES)).readInt();
    }

    /**
     * Reads a complete packet.
     *
     * @throws MalformedBytesException if the packet is not complete
     */
    public static QuorumPacket read(Bytes packet) throws MalformedBytesException {
        ByteReader in = new ByteReader(packet);
        int type = in.readInt();
        long zxid = in.readLong();
        Bytes data = readBuffer(in);
        int count = in.readInt();
        List<Identity> identities = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Bytes scheme = readBuffer(in);
            Bytes id = readBuffer(in);
            identities.add(new Identity(scheme == null ? Bytes.EMPTY : scheme, id == null ? Bytes.EMPTY : id));
        }
        return new QuorumPacket(type, zxid, data, identities);
    }

    private static @Nullable Bytes readBuffer(ByteReader in) throws MalformedBytesException {
        int length = in.readInt();
        return length == NULL ? null : in.readBytes(length);
    }
}
