package synod.server.gateway.stats;

import java.nio.ByteBuffer;
import java.util.Arrays;
import synod.kernel.Bytes;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.RequestHeader;

/** Reads the xid and the path of a request without decoding it. A frame has a header, and any bytes after it. */
public final class RequestHead {
    private static final int MULTI_HEADER_BYTES = 9;

    /** A longer request is not kept whole, because the log has its own copy. */
    private static final int KEPT_BYTES = 512;

    private RequestHead() {}

    public static int xid(Bytes frame) {
        return intAt(frame.array(), frame.offset());
    }

    /** Returns the index of the path's length field in the array of a frame. A multi has the path of its first operation. */
    public static int pathAt(Bytes frame) {
        return frame.offset()
                + switch (intAt(frame.array(), frame.offset() + Integer.BYTES)) {
                    // Credentials must never be taken for a path.
                    case OpCode.AUTH, OpCode.SASL -> frame.length();
                    case OpCode.MULTI, OpCode.MULTI_READ -> RequestHeader.LENGTH + MULTI_HEADER_BYTES;
                    default -> RequestHeader.LENGTH;
                };
    }

    /** Returns the length of the path whose length field is at this index; 0 if there is no path. */
    public static int pathLength(byte[] array, int at, int end) {
        int length = end - at > Integer.BYTES ? intAt(array, at) : 0;
        return length > 0 && length <= end - at - Integer.BYTES && array[at + Integer.BYTES] == '/' ? length : 0;
    }

    /** Returns the path; empty if the request has none. */
    public static Bytes path(Bytes frame) {
        int at = pathAt(frame);
        int length = pathLength(frame.array(), at, frame.offset() + frame.length());
        return length == 0 ? Bytes.EMPTY : Bytes.wrap(frame.array(), at + Integer.BYTES, length);
    }

    /** Returns a short frame with the same xid and path. A very long path ends with three dots. */
    public static Bytes shortened(Bytes frame) {
        if (frame.length() <= KEPT_BYTES) {
            return frame;
        }
        int length = path(frame).length();
        int start = length == 0 ? RequestHeader.LENGTH : pathAt(frame) - frame.offset() + Integer.BYTES;
        byte[] head = frame.slice(0, Math.min(KEPT_BYTES, start + length)).toArray();
        if (head.length < start + length) {
            ByteBuffer.wrap(head).putInt(start - Integer.BYTES, head.length - start);
            Arrays.fill(head, head.length - 3, head.length, (byte) '.');
        }
        return Bytes.wrap(head);
    }

    static int intAt(byte[] array, int at) {
        return (array[at] & 0xff) << 24
                | (array[at + 1] & 0xff) << 16
                | (array[at + 2] & 0xff) << 8
                | (array[at + 3] & 0xff);
    }
}
