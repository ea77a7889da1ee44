package synod.feature.migration;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * Reader for files that ZooKeeper has compressed with Snappy, in the format of {@code snappy-java}.
 *
 * <pre>
 * 0x82 "SNAPPY" 0x00 | int version | int lowest version | (int length | block)*
 * </pre>
 *
 * <p>This class only decompresses. The library would unpack native code at run time, and the checksum of the snapshot finds
 * every error of this class.
 */
final class SnappyBlocks extends InputStream {
    private static final long MAGIC = 0x82534e4150505900L;
    private static final int MAX_BLOCK = 64 << 20;

    private final DataInputStream in;
    private byte[] block = new byte[0];
    private int position;

    SnappyBlocks(InputStream compressed) throws IOException {
        in = new DataInputStream(compressed);
        if (in.readLong() != MAGIC) {
            throw new IOException("the file is not in the format of snappy-java");
        }
        in.readInt();
        in.readInt();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
        while (position == block.length) {
            int first = in.read();
            if (first < 0) {
                return -1;
            }
            int size = first << 24 | in.readUnsignedByte() << 16 | in.readUnsignedShort();
            if (size < 0 || size > MAX_BLOCK) {
                throw new IOException("a Snappy block has the length " + size);
            }
            block = decompress(ByteBuffer.wrap(in.readNBytes(size)));
            position = 0;
        }
        int count = Math.min(length, block.length - position);
        System.arraycopy(block, position, to, offset, count);
        position += count;
        return count;
    }

    /** Decompresses one block: its length as a varint, then literals and copies of earlier bytes. */
    static byte[] decompress(ByteBuffer in) throws IOException {
        try {
            int length = 0;
            int shift = 0;
            byte next;
            do {
                next = in.get();
                length |= (next & 0x7f) << shift;
                shift += 7;
            } while (next < 0 && shift < 32);
            if (length < 0 || length > MAX_BLOCK) {
                throw new IOException("a Snappy block has " + length + " bytes");
            }
            byte[] out = new byte[length];
            int at = 0;
            while (in.hasRemaining()) {
                at = element(in, out, at);
            }
            if (at != length) {
                throw new IOException("a Snappy block ends after " + at + " of " + length + " bytes");
            }
            return out;
        } catch (java.nio.BufferUnderflowException | IndexOutOfBoundsException e) {
            throw new IOException("a Snappy block is damaged", e);
        }
    }

    private static int element(ByteBuffer in, byte[] out, int at) throws IOException {
        int tag = in.get() & 0xff;
        int upper = tag >>> 2;
        switch (tag & 3) {
            case 0 -> {
                int extra = upper - 59;
                int length = (extra <= 0 ? upper : little(in, extra)) + 1;
                in.get(out, at, length);
                return at + length;
            }
            case 1 -> {
                int offset = (upper >>> 3) << 8 | little(in, 1);
                return copy(out, at, offset, (upper & 7) + 4);
            }
            case 2 -> {
                return copy(out, at, little(in, 2), upper + 1);
            }
            default -> {
                return copy(out, at, little(in, 4), upper + 1);
            }
        }
    }

    private static int little(ByteBuffer in, int bytes) {
        int value = 0;
        for (int i = 0; i < bytes; i++) {
            value |= (in.get() & 0xff) << (8 * i);
        }
        return value;
    }

    /** Copies byte by byte, because the source may overlap the target. */
    private static int copy(byte[] out, int at, int offset, int length) throws IOException {
        if (offset <= 0 || offset > at) {
            throw new IOException("a Snappy block refers to bytes before its start");
        }
        for (int i = 0; i < length; i++) {
            out[at + i] = out[at + i - offset];
        }
        return at + length;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
