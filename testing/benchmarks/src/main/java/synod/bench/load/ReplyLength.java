package synod.bench.load;

import synod.wire.zookeeper.OpCode;

/** Computes the lengths of replies, so that a client that measures can check replies without decoding them. */
public final class ReplyLength {
    /** Bytes of the reply to a connect request, without its length field. */
    public static final int CONNECT = 37;

    /** Bytes of a reply without a record, without its length field: xid, zxid and error code. */
    public static final int HEADER = 16;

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
            case OpCode.CLOSE_SESSION, OpCode.PING -> HEADER;
            default -> throw new IllegalArgumentException("unknown reply length for operation " + type);
        };
    }
}
