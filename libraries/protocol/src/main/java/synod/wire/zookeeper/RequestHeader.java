package synod.wire.zookeeper;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/**
 * The header of every frame of a client except the first.
 *
 * @param xid the client's number for the request, repeated in the reply
 * @param type the type of the request: a constant of {@link OpCode} or an unknown number
 */
public record RequestHeader(int xid, int type) {
    /** The size of the header in bytes. */
    public static final int LENGTH = 8;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    /**
     * Reads the header of a frame, which is given without its length.
     *
     * @throws MalformedBytesException if the frame is shorter than a header; the connection must be closed
     */
    public static RequestHeader decode(Bytes frame) throws MalformedBytesException {
        if (frame.length() >= LENGTH) {
            // Every request comes here, and the compiler does not always remove the allocation of a reader.
            return new RequestHeader((int) INT.get(frame.array(), frame.offset()), (int)
                    INT.get(frame.array(), frame.offset() + Integer.BYTES));
        }
        // The reader names the missing field.
        JuteReader in = new JuteReader(frame);
        return new RequestHeader(in.readInt("xid"), in.readInt("type"));
    }

    /** Returns the part of {@code frame} after its header. */
    public static Bytes body(Bytes frame) {
        return frame.slice(LENGTH, frame.length() - LENGTH);
    }
}
