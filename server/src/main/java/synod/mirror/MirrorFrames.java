package synod.mirror;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.mirror.MirrorMessage;

/** The content of a binary WebSocket message: one {@link MirrorMessage} in the format of gzip, which has a checksum. */
final class MirrorFrames {
    private static final int BUFFER_BYTES = 16 << 10;

    private MirrorFrames() {}

    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out, BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    static byte[] pack(MirrorMessage message) {
        Bytes plain = message.encode();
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
