package synod.mirror;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.mirror.MirrorMessage;

/** The content of a binary WebSocket message: one {@link MirrorMessage} in the format of gzip, which has a checksum. */
final class MirrorFrames {
    private static final int BUFFER_BYTES = 16 << 10;

    /** A shorter message is not compressed, because the start of a compressor takes longer than everything else. */
    private static final int MIN_COMPRESSED_BYTES = 256;

    /** The header of gzip without options (RFC 1952), and the type of a last block without compression (RFC 1951, 3.2.4). */
    private static final byte[] STORED = {0x1f, (byte) 0x8b, Deflater.DEFLATED, 0, 0, 0, 0, 0, 0, -1, 1};

    private MirrorFrames() {}

    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out, BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    static byte[] pack(MirrorMessage message) {
        Bytes plain = message.encode();
        return plain.length() < MIN_COMPRESSED_BYTES ? stored(plain) : compressed(plain);
    }

    private static byte[] stored(Bytes plain) {
        CRC32 checksum = new CRC32();
        checksum.update(plain.array(), plain.offset(), plain.length());
        return ByteBuffer.allocate(STORED.length + plain.length() + 3 * Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(STORED)
                .putShort((short) plain.length())
                .putShort((short) ~plain.length())
                .put(plain.array(), plain.offset(), plain.length())
                .putInt((int) checksum.getValue())
                .putInt(plain.length())
                .array();
    }

    private static byte[] compressed(Bytes plain) {
        ByteArrayOutputStream packed = new ByteArrayOutputStream(plain.length() / 4 + 64);
        try (OutputStream out = new FastGzip(packed)) {
            out.write(plain.array(), plain.offset(), plain.length());
        } catch (IOException e) {
            throw new UncheckedIOException("a stream in memory has failed", e);
        }
        return packed.toByteArray();
    }

    /** @param maxBytes the maximum length of the message without compression */
    static MirrorMessage unpack(byte[] packed, int maxBytes) throws MalformedBytesException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(packed), BUFFER_BYTES)) {
            byte[] plain = in.readNBytes(maxBytes);
            if (in.read() >= 0) {
                throw new MalformedBytesException("a message has more than " + maxBytes + " bytes");
            }
            return MirrorMessage.decode(Bytes.wrap(plain));
        } catch (IOException e) {
            throw new MalformedBytesException("a damaged message: " + e.getMessage());
        }
    }
}
