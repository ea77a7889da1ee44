package synod.server.gateway.keeper;

import com.clickhouse.data.ClickHouseCityHash;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Locale;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import synod.kernel.ByteWriter;
import synod.server.net.MalformedFrameException;

/**
 * Reads and writes ClickHouse's compressed blocks. A block has a checksum of the rest, a method, the length of the rest, the length of the
 * plain data, and then the data. Its numbers are little-endian.
 *
 * <p>An object holds the bytes of one connection that have arrived and are not decompressed yet. The caller takes one block at a time, so
 * it can wait for memory before a few bytes become many.
 */
public final class CompressedBlocks {
    /** The size of the buffer of ClickHouse's client. A longer request fills several blocks. */
    private static final int MAX_PLAIN_BYTES = 1 << 20;

    /** LZ4 looks back no further, so longer replies would not get smaller in one block. */
    private static final int WRITTEN_PLAIN_BYTES = 64 << 10;

    private static final int METHOD_AT = 16;
    private static final int LENGTH_AT = 17;
    private static final int PLAIN_LENGTH_AT = 21;
    private static final int DATA_AT = 25;

    private static final byte METHOD_LZ4 = (byte) 0x82;
    private static final byte METHOD_NONE = 0x02;

    /** Plain Java without native code or {@code Unsafe}, so that the JVM checks every access to the bytes of a client. */
    private static final LZ4Factory LZ4 = LZ4Factory.safeInstance();

    private static final byte[] NOTHING = new byte[0];

    private final int maxPlainBytes;
    private byte[] held = NOTHING;
    private int start;
    private int end;

    /** The length of the next block with its checksum; 0 until its header is checked. */
    private int blockBytes;

    private int plainBytes;

    /** @param maxMessageBytes the maximum length of a request with all that surrounds it. A block ends with its request */
    CompressedBlocks(int maxMessageBytes) {
        this.maxPlainBytes = Math.min(MAX_PLAIN_BYTES, maxMessageBytes);
    }

    /** Reads all bytes of {@code in}. The room grows with the bytes that arrive, and not with the length in a header. */
    public void add(ByteBuf in) {
        int count = in.readableBytes();
        if (end + count > held.length) {
            int needed = end - start + count;
            resize(Math.max(needed, Math.min(2 * needed, blockBytes)));
        }
        in.readBytes(held, end, count);
        end += count;
    }

    private void resize(int length) {
        held = length == 0 ? NOTHING : Arrays.copyOfRange(held, start, start + length);
        end -= start;
        start = 0;
    }

    /**
     * Returns the memory that the next block needs, compressed or plain; 0 if its header has not arrived.
     *
     * @throws MalformedFrameException if the header has an unknown method or an impossible length
     */
    public int nextBytes() throws MalformedFrameException {
        if (blockBytes == 0 && end - start >= DATA_AT) {
            readHeader();
        }
        return Math.max(blockBytes, plainBytes);
    }

    private void readHeader() throws MalformedFrameException {
        ByteBuffer header = littleEndian(held);
        byte method = held[start + METHOD_AT];
        if (method != METHOD_LZ4 && method != METHOD_NONE) {
            throw malformed(
                    String.format(Locale.ROOT, "has the method 0x%02x; only LZ4 and none are supported", method));
        }
        long plain = Integer.toUnsignedLong(header.getInt(start + PLAIN_LENGTH_AT));
        if (plain < 1 || plain > maxPlainBytes) {
            throw new MalformedFrameException(
                    "a compressed block has " + plain + " plain bytes; 1 to " + maxPlainBytes + " are allowed",
                    plain > maxPlainBytes && plain <= MAX_PLAIN_BYTES);
        }
        long length = METHOD_AT + Integer.toUnsignedLong(header.getInt(start + LENGTH_AT));
        long data = length - DATA_AT;
        if (method == METHOD_NONE ? data != plain : data < 1 || data > maxCompressedBytes((int) plain)) {
            throw malformed(
                    "has the length " + (length - METHOD_AT) + ", which does not fit " + plain + " plain bytes");
        }
        blockBytes = (int) length;
        plainBytes = (int) plain;
    }

    /** Returns the number of bytes that have arrived of the block of {@link #nextBytes}. */
    public int arrivedBytes() {
        return Math.min(blockBytes, end - start);
    }

    /** Returns the memory that is held in addition to the block of {@link #nextBytes}. */
    public int otherBytes() {
        return Math.max(0, held.length - blockBytes);
    }

    /** Returns true if the whole block of {@link #nextBytes} has arrived. */
    public boolean isComplete() {
        return blockBytes > 0 && end - start >= blockBytes;
    }

    /**
     * Removes a complete block, and returns its plain bytes in a buffer that needs no release.
     *
     * @throws MalformedFrameException if the checksum is wrong or the data is damaged
     */
    public ByteBuf take() throws MalformedFrameException {
        long[] checksum = checksum(held, start, blockBytes);
        ByteBuffer block = littleEndian(held);
        if (checksum[0] != block.getLong(start) || checksum[1] != block.getLong(start + Long.BYTES)) {
            throw malformed("has a wrong checksum");
        }
        byte[] plain = held[start + METHOD_AT] == METHOD_LZ4
                ? decompress()
                : Arrays.copyOfRange(held, start + DATA_AT, start + blockBytes);
        start += blockBytes;
        blockBytes = 0;
        plainBytes = 0;
        if (2 * (end - start) < held.length) {
            resize(end - start);
        }
        return Unpooled.wrappedBuffer(plain);
    }

    private byte[] decompress() throws MalformedFrameException {
        byte[] plain = new byte[plainBytes];
        int count;
        try {
            count = LZ4.safeDecompressor().decompress(held, start + DATA_AT, blockBytes - DATA_AT, plain, 0);
        } catch (LZ4Exception | IndexOutOfBoundsException e) {
            throw malformed("has damaged LZ4 data");
        }
        if (count != plainBytes) {
            throw malformed("has " + count + " plain bytes, but its header says " + plainBytes);
        }
        return plain;
    }

    /** Drops all bytes. */
    public void clear() {
        start = end;
        resize(0);
    }

    /** Writes a message as blocks. All have the method LZ4, because the client refuses a stream whose method changes. */
    static void write(ByteWriter out, byte[] message, int offset, int length) {
        byte[] block = new byte[DATA_AT + maxCompressedBytes(Math.min(length, WRITTEN_PLAIN_BYTES))];
        for (int at = 0; at < length; at += WRITTEN_PLAIN_BYTES) {
            int plain = Math.min(WRITTEN_PLAIN_BYTES, length - at);
            int bytes = DATA_AT + LZ4.fastCompressor().compress(message, offset + at, plain, block, DATA_AT);
            ByteBuffer header = littleEndian(block)
                    .put(METHOD_AT, METHOD_LZ4)
                    .putInt(LENGTH_AT, bytes - METHOD_AT)
                    .putInt(PLAIN_LENGTH_AT, plain);
            long[] checksum = checksum(block, 0, bytes);
            header.putLong(checksum[0]).putLong(checksum[1]);
            out.write(block, 0, bytes);
        }
    }

    private static int maxCompressedBytes(int plainBytes) {
        return LZ4.fastCompressor().maxCompressedLength(plainBytes);
    }

    // The library has deprecated the class for applications. It has no other implementation of version 1.0.2 of the
    // hash.
    @SuppressWarnings("deprecation")
    private static long[] checksum(byte[] array, int blockAt, int blockBytes) {
        return ClickHouseCityHash.cityHash128(array, blockAt + METHOD_AT, blockBytes - METHOD_AT);
    }

    private static ByteBuffer littleEndian(byte[] array) {
        return ByteBuffer.wrap(array).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static MalformedFrameException malformed(String fault) {
        return new MalformedFrameException("a compressed block " + fault, false);
    }
}
