package synod.server.gateway.keeper;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.LongMap;
import synod.server.net.MalformedFrameException;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.RequestHeader;

/**
 * Translates the bytes of one connection with compression, 64-bit xids or tracing to ZooKeeper's frames, and back. The trace context that
 * follows each request is dropped. Of the plain bytes, only the header of a request is kept between two reads, so the limits for frames
 * apply as they do otherwise.
 */
public final class KeeperFraming {
    /** The length in front of each handshake of ClickHouse. It does not count the bytes of the options. */
    public static final int HANDSHAKE_LENGTH = 45;

    // Versions of the protocol. Each adds an option.
    private static final int WITH_COMPRESSION = 10;
    private static final int WITH_LONG_XIDS = 11;
    private static final int WITH_TRACING = 12;

    private static final int VERSION_END = 2 * Integer.BYTES;

    private static final int TRACE_LINES = 4;
    private static final int MAX_TRACE_BYTES = 8 << 10;

    /** An xid that is no int below this number is replaced by one from here on. */
    private static final int FIRST_ALIAS = 1 << 30;

    /** The part of a request that arrives next. */
    private enum Part {
        HEADER,
        BODY,
        TRACE_FLAG,
        TRACE
    }

    private final int version;
    private final boolean hasLongXids;
    private final @Nullable CompressedBlocks blocks;

    /** The length, the xid and the type. */
    private final ByteBuffer header;

    /** The xids of the unanswered requests that have an alias. */
    private final LongMap<Long> aliases = new LongMap<>();

    private int aliasCount;
    private Part part = Part.HEADER;
    private int bodyBytesLeft;
    private int traceLines;
    private int traceBytes;
    private boolean isGreeted;

    /**
     * @param handshake all {@link #handshakeBytes} of a handshake with options
     * @param maxFrameBytes the maximum length of a request as a frame of ZooKeeper
     */
    public KeeperFraming(ByteBuf handshake, int maxFrameBytes) {
        this.version = handshake.getInt(Integer.BYTES);
        this.hasLongXids = version == WITH_LONG_XIDS || (version == WITH_TRACING && handshake.getBoolean(VERSION_END));
        this.header = ByteBuffer.allocate(2 * Integer.BYTES + (hasLongXids ? Long.BYTES : Integer.BYTES));
        boolean isCompressed =
                version == WITH_COMPRESSION || handshake.getBoolean(VERSION_END + optionBytes(version) - 1);
        this.blocks = isCompressed ? new CompressedBlocks(maxFrameBytes + header.capacity() + MAX_TRACE_BYTES) : null;
    }

    /** Returns true if a handshake of {@link #HANDSHAKE_LENGTH} with this version has options. */
    public static boolean hasOptions(int version) {
        return version >= WITH_COMPRESSION && version <= WITH_TRACING;
    }

    /** Returns the number of bytes of a handshake with options, with those of its length. */
    public static int handshakeBytes(int version) {
        return Integer.BYTES + HANDSHAKE_LENGTH + optionBytes(version);
    }

    private static int optionBytes(int version) {
        return version - WITH_COMPRESSION;
    }

    /** Returns the received bytes of a connection with compression; otherwise null. {@link #toServer} takes their plain bytes. */
    public @Nullable CompressedBlocks blocks() {
        return blocks;
    }

    /** Returns a complete handshake with options as a frame of ZooKeeper. */
    public static ByteBuf withoutOptions(ByteBuf handshake) {
        int rest = VERSION_END + optionBytes(handshake.getInt(Integer.BYTES));
        return Unpooled.buffer(Integer.BYTES + HANDSHAKE_LENGTH)
                .writeInt(HANDSHAKE_LENGTH)
                .writeInt(0)
                .writeBytes(handshake, rest, HANDSHAKE_LENGTH - Integer.BYTES);
    }

    /** Takes the next plain bytes, and returns the next bytes of ZooKeeper's frames, in a buffer that needs no release of its own. */
    public ByteBuf toServer(ByteBuf in) throws MalformedFrameException {
        if (version == WITH_COMPRESSION) {
            return in;
        }
        ByteBuf out = Unpooled.wrappedBuffer(new byte[in.readableBytes() + header.capacity()])
                .clear();
        while (in.isReadable()) {
            switch (part) {
                case HEADER -> {
                    header.put(in.readByte());
                    if (!header.hasRemaining()) {
                        passHeader(out);
                    }
                }
                case BODY -> {
                    int taken = Math.min(bodyBytesLeft, in.readableBytes());
                    out.writeBytes(in, taken);
                    expectBody(bodyBytesLeft - taken);
                }
                case TRACE_FLAG -> {
                    part = in.readBoolean() ? Part.TRACE : Part.HEADER;
                    traceLines = 0;
                    traceBytes = 0;
                }
                case TRACE -> skipTrace(in.readByte());
            }
        }
        return out;
    }

    private void passHeader(ByteBuf out) throws MalformedFrameException {
        int length = header.flip().getInt();
        if (length < header.remaining()) {
            throw new MalformedFrameException("a frame of " + length + " bytes is shorter than its header", false);
        }
        expectBody(length - header.remaining());
        long xid = hasLongXids ? header.getLong() : header.getInt();
        int type = header.getInt();
        header.clear();
        // The reply to a ping has a fixed xid, so it would never remove an alias.
        boolean isKept = !hasLongXids || type == OpCode.PING || (xid >= Integer.MIN_VALUE && xid < FIRST_ALIAS);
        out.writeInt(RequestHeader.LENGTH + bodyBytesLeft)
                .writeInt(isKept ? (int) xid : alias(xid))
                .writeInt(type);
    }

    private int alias(long xid) {
        int alias = FIRST_ALIAS | (aliasCount++ & (FIRST_ALIAS - 1));
        aliases.put(alias, xid);
        return alias;
    }

    private void expectBody(int bytes) {
        bodyBytesLeft = bytes;
        if (bytes > 0) {
            part = Part.BODY;
        } else {
            part = version == WITH_TRACING ? Part.TRACE_FLAG : Part.HEADER;
        }
    }

    private void skipTrace(byte next) throws MalformedFrameException {
        if (++traceBytes > MAX_TRACE_BYTES) {
            throw new MalformedFrameException("a trace context of more than " + MAX_TRACE_BYTES + " bytes", false);
        }
        if (next == '\n' && ++traceLines == TRACE_LINES) {
            part = Part.HEADER;
        }
    }

    /** Returns frames of the replica as the client expects them. The first one is the reply to the handshake. The last one may be incomplete after its header. */
    public Bytes toClient(byte[] buffer, int offset, int length) {
        boolean hasHandshake = !isGreeted;
        Bytes frames = translate(buffer, offset, length);
        return blocks == null ? frames : compress(frames, hasHandshake);
    }

    /** Returns further bytes of an incomplete frame as the client expects them. */
    public Bytes restToClient(byte[] buffer, int offset, int length) {
        if (blocks == null) {
            return Bytes.wrap(buffer, offset, length);
        }
        ByteWriter out = new ByteWriter(Math.min(length, 16 << 10) + 64);
        CompressedBlocks.write(out, buffer, offset, length);
        return Bytes.wrap(out.array(), 0, out.length());
    }

    /** Each frame ends a block: after a frame the client waits at its socket, even if its last block has more bytes. */
    private static Bytes compress(Bytes frames, boolean hasHandshake) {
        ByteBuffer in = ByteBuffer.wrap(frames.array(), frames.offset(), frames.length());
        ByteWriter out = new ByteWriter(Math.min(frames.length(), 16 << 10) + 64);
        while (in.hasRemaining()) {
            int at = in.position();
            int length = Math.min(Integer.BYTES + in.getInt(at), in.remaining());
            if (hasHandshake && at == frames.offset()) {
                out.write(frames.array(), at, length);
            } else {
                CompressedBlocks.write(out, frames.array(), at, length);
            }
            in.position(at + length);
        }
        return Bytes.wrap(out.array(), 0, out.length());
    }

    private Bytes translate(byte[] buffer, int offset, int length) {
        if (isGreeted && !hasLongXids) {
            return Bytes.wrap(buffer, offset, length);
        }
        ByteBuffer in = ByteBuffer.wrap(buffer, offset, length);
        // An xid grows by four bytes, and the shortest frame has twenty.
        ByteWriter out = new ByteWriter(length + Math.min(length / 5, 16 << 10));
        while (in.hasRemaining()) {
            int frameLength = in.getInt();
            int first = in.getInt();
            if (isGreeted && hasLongXids) {
                Long original = first >= FIRST_ALIAS ? aliases.remove(first) : null;
                out.writeInt(frameLength + Integer.BYTES);
                out.writeLong(original == null ? first : original);
            } else {
                out.writeInt(frameLength);
                out.writeInt(isGreeted ? first : version);
                isGreeted = true;
            }
            int rest = Math.min(frameLength - Integer.BYTES, in.remaining());
            out.write(buffer, in.position(), rest);
            in.position(in.position() + rest);
        }
        return Bytes.wrap(out.array(), 0, out.length());
    }
}
