package synod.replica.wire.peer;

import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;

/**
 * Encodes the number of a server in messages, in the log and in snapshots.
 *
 * <pre>
 * 1 to 255          number:1
 * 0, 256 to 65535   0:1  number:2
 * </pre>
 */
public final class NodeIdCodec {
    private static final int ONE_BYTE_MAX = 0xff;

    /** The first byte of the long form, for 0 and for numbers above 255. */
    private static final int LONG_FORM = 0;

    private NodeIdCodec() {}

    /** Returns the number of bytes of an encoded number. */
    public static int length(NodeId node) {
        return isShort(node.value()) ? 1 : 3;
    }

    /** Appends a number. */
    public static void write(NodeId node, ByteWriter out) {
        int value = node.value();
        if (isShort(value)) {
            out.writeByte(value);
        } else {
            out.writeByte(LONG_FORM);
            out.writeByte(value >>> Byte.SIZE);
            out.writeByte(value & 0xff);
        }
    }

    /**
     * Reads a number.
     *
     * @throws MalformedBytesException if a number has the long form although the short one is possible
     */
    public static NodeId read(ByteReader in) throws MalformedBytesException {
        int first = in.readByte();
        if (first != LONG_FORM) {
            return NodeId.of(first);
        }
        int value = in.readByte() << Byte.SIZE | in.readByte();
        if (isShort(value)) {
            throw new MalformedBytesException("the number of server " + value + " takes one byte, not three");
        }
        return NodeId.of(value);
    }

    private static boolean isShort(int value) {
        return value > 0 && value <= ONE_BYTE_MAX;
    }
}
