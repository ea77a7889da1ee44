package synod.bench.load;

import synod.wire.zookeeper.OpCode;

/** Computes the lengths of replies, so that a client that measures can check replies without decoding them. */
public final class ReplyLength {
    /** Bytes of the reply to a connect request, without its length field. */
    public static final int CONNECT = 37;

    /** Bytes of a reply without a record, without its length field: xid, zxid and error code. */
    public static final int HEADER = 16;

    /** Bytes of the header of each part of a multi, and of the mark after the last part. */
    private static final int PART_HEADER = 9;

    /** Bytes of the reply to a multi, without its parts. */
    static final int EMPTY_MULTI = HEADER + PART_HEADER;

    private static final int STAT = 68;

    private ReplyLength() {}

    /**
     * Returns the number of bytes of a successful reply, without its length field.
     *
     * @param type one of {@link OpCode}
     * @param pathLength bytes of the path in the request
     * @param dataLength bytes of the znode's data
     */
    public static int of(int type, int pathLength, int dataLength) {
        return switch (type) {
            case OpCode.CREATE, OpCode.SYNC -> HEADER + 4 + pathLength;
            case OpCode.GET_DATA -> HEADER + 4 + dataLength + STAT;
            case OpCode.SET_DATA -> HEADER + STAT;
            case OpCode.DELETE, OpCode.CLOSE_SESSION, OpCode.PING -> HEADER;
            default -> throw new IllegalArgumentException("unknown reply length for operation " + type);
        };
    }

    /** Returns the number of bytes of a successful part of a multi. */
    static int ofPart(int type, int pathLength, int dataLength) {
        return PART_HEADER + of(type, pathLength, dataLength) - HEADER;
    }

    /** Returns the number of bytes of the reply to getChildren, if all names are equally long. */
    static int ofChildren(int count, int nameLength) {
        return HEADER + 4 + count * (4 + nameLength);
    }
}
