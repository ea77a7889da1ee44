package synod.service.flow.load;

import synod.kernel.Bytes;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.OpCode;

/** Estimates the work for a request from its first bytes. A small read costs one unit. */
public final class RequestCost {
    private static final int TYPE_AT = 4;
    private static final int HEADER = 8;
    private static final int WRITE_UNITS = 4;
    private static final int BYTES_PER_UNIT = 256;

    /** Number of watch events that cost one unit. */
    public static final int EVENTS_PER_UNIT = 16;

    private RequestCost() {}

    /** Returns the type of a request; 0 if the frame is too short for one. */
    public static int type(Bytes frame) {
        return frame.length() < HEADER ? 0 : intAt(frame, TYPE_AT);
    }

    /** Returns the xid of a request that has a type. */
    public static int xid(Bytes frame) {
        return intAt(frame, 0);
    }

    private static int intAt(Bytes frame, int index) {
        byte[] array = frame.array();
        int at = frame.offset() + index;
        return (array[at] & 0xff) << 24
                | (array[at + 1] & 0xff) << 16
                | (array[at + 2] & 0xff) << 8
                | (array[at + 3] & 0xff);
    }

    /** Returns true if the client has marked the request as one that may be refused. Only for requests with a type. */
    public static boolean isRefusable(Bytes frame) {
        return frame.at(0) >= 0 && (frame.at(0) & (ConnectRequest.REFUSABLE_XID >>> 24)) != 0;
    }

    /** Returns the estimated units. */
    public static int of(Bytes frame) {
        int units = OpCode.isWrite(type(frame)) ? WRITE_UNITS : 1;
        return units + frame.length() / BYTES_PER_UNIT;
    }
}
