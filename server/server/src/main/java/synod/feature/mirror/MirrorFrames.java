package synod.feature.mirror;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.mirror.tasks.MirrorMessage;

/**
 * The content of the binary WebSocket messages of one link. For one thread only.
 *
 * <pre>
 * frame = checksum:4 length:4 body
 * </pre>
 *
 * The checksum is the CRC-32C of the rest, and the length is that of the {@link MirrorMessage}. A shorter body is compressed with
 * Zstandard (RFC 8878), whose own checksum covers the message, and so a wrong result of the compression or the decompression.
 * The methods throw a {@link LinkageError} if its native library cannot be loaded.
 */
final class MirrorFrames implements AutoCloseable {
    static final int HEADER_BYTES = 2 * Integer.BYTES;

    /** A shorter message gains too little. */
    private static final int MIN_COMPRESSED_BYTES = 256;

    /** The fastest of the regular levels. */
    private static final int LEVEL = 1;

    private @Nullable ZstdCompressCtx compressor;
    private @Nullable ZstdDecompressCtx decompressor;

    byte[] pack(MirrorMessage message) {
        Bytes plain = message.encode();
        Bytes body = plain.length() < MIN_COMPRESSED_BYTES ? plain : shorter(plain);
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + body.length())
                .putInt(0)
                .putInt(plain.length())
                .put(body.array(), body.offset(), body.length());
        return frame.putInt(0, checksum(frame.array())).array();
    }

    /** Returns the compressed bytes, or the same ones if compression does not shorten them. */
    private Bytes shorter(Bytes plain) {
        if (compressor == null) {
            compressor = new ZstdCompressCtx().setLevel(LEVEL).setChecksum(true);
        }
        byte[] packed = new byte[Math.toIntExact(Zstd.compressBound(plain.length()))];
        int length =
                compressor.compressByteArray(packed, 0, packed.length, plain.array(), plain.offset(), plain.length());
        return length < plain.length() ? Bytes.wrap(packed, 0, length) : plain;
    }

    private static int checksum(byte[] frame) {
        CRC32C crc = new CRC32C();
        crc.update(frame, Integer.BYTES, frame.length - Integer.BYTES);
        return (int) crc.getValue();
    }

    /** @param maxBytes the maximum length of the message without compression */
    MirrorMessage unpack(byte[] frame, int maxBytes) throws MalformedBytesException {
        ByteBuffer header = ByteBuffer.wrap(frame);
        if (frame.length < HEADER_BYTES || header.getInt() != checksum(frame)) {
            throw new MalformedBytesException("a damaged message: its checksum is wrong");
        }
        int length = header.getInt();
        if (length < 0 || length > maxBytes) {
            throw new MalformedBytesException("a message has more than " + maxBytes + " bytes");
        }
        return MirrorMessage.decode(
                length == header.remaining() ? Bytes.wrap(frame, HEADER_BYTES, length) : decompress(frame, length));
    }

    /** Returns the length without compression of a frame that {@link #unpack} has accepted. */
    static int messageLength(byte[] frame) {
        return ByteBuffer.wrap(frame).getInt(Integer.BYTES);
    }

    private Bytes decompress(byte[] frame, int length) throws MalformedBytesException {
        if (decompressor == null) {
            decompressor = new ZstdDecompressCtx();
        }
        byte[] plain = new byte[length];
        try {
            if (decompressor.decompressByteArray(plain, 0, length, frame, HEADER_BYTES, frame.length - HEADER_BYTES)
                    != length) {
                throw new MalformedBytesException("a damaged message: it is shorter than its header says");
            }
        } catch (ZstdException e) {
            throw new MalformedBytesException("a damaged message: " + e.getMessage());
        }
        return Bytes.wrap(plain);
    }

    /** Frees the native memory. */
    @Override
    public void close() {
        if (compressor != null) {
            compressor.close();
        }
        if (decompressor != null) {
            decompressor.close();
        }
    }
}
