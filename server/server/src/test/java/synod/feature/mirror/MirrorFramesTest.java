package synod.feature.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.Position;
import synod.service.mirror.tasks.MirrorMessage;

/** Tests of the bytes on a link. */
final class MirrorFramesTest {
    private static final int MAX_BYTES = 2_000;

    private final MirrorFrames frames = new MirrorFrames();

    @AfterEach
    void close() {
        frames.close();
    }

    private static MirrorMessage batch(byte[] entries) {
        return new MirrorMessage.Batch(
                new ChangeBatch(new Position(3, 9, 5), new Position(3, 10, 6), Bytes.wrap(entries)));
    }

    static List<MirrorMessage> messages() {
        byte[] noise = new byte[300];
        new Random(1).nextBytes(noise);
        return List.of(
                new MirrorMessage.Heartbeat(7, new Position(3, 9, 5), 11, 13, List.of(17L)),
                batch(new byte[1_000]),
                batch(noise));
    }

    /** Returns a frame with the right checksum. */
    private static byte[] frame(int length, byte[] body) {
        ByteBuffer frame = ByteBuffer.allocate(MirrorFrames.HEADER_BYTES + body.length)
                .putInt(0)
                .putInt(length)
                .put(body);
        CRC32C crc = new CRC32C();
        crc.update(frame.array(), Integer.BYTES, frame.capacity() - Integer.BYTES);
        return frame.putInt(0, (int) crc.getValue()).array();
    }

    private void assertRefused(byte[] frame, String text) {
        assertThatThrownBy(() -> frames.unpack(frame, MAX_BYTES))
                .isInstanceOf(MalformedBytesException.class)
                .hasMessageContaining(text);
    }

    @ParameterizedTest
    @MethodSource("messages")
    void changedBitsAndMissingBytesAreRefused(MirrorMessage message) throws MalformedBytesException {
        byte[] packed = frames.pack(message);
        assertThat(frames.unpack(packed, MAX_BYTES)).isEqualTo(message);
        for (int bit = 0; bit < 8 * packed.length; bit++) {
            byte[] changed = packed.clone();
            changed[bit / 8] ^= (byte) (1 << (bit % 8));
            assertRefused(changed, "a damaged message");
            assertRefused(Arrays.copyOf(packed, bit / 8), "a damaged message");
        }
    }

    /** The checksum of the frame is calculated afterwards, so it cannot detect such a fault. */
    @Test
    void faultOfTheCompressionIsRefused() {
        byte[] entries = new byte[1_000];
        byte[] noise = new byte[100];
        new Random(1).nextBytes(noise);
        System.arraycopy(noise, 0, entries, 0, noise.length);
        byte[] packed = frames.pack(batch(entries));
        byte[] body = Arrays.copyOfRange(packed, MirrorFrames.HEADER_BYTES, packed.length);
        // The middle of the body has the noise, which is stored as it is.
        body[body.length / 2] ^= 1;

        assertRefused(frame(MirrorFrames.messageLength(packed), body), "checksum");
    }

    @Test
    void compressedBodyNeedsNoChecksumOfItsOwn() throws MalformedBytesException {
        MirrorMessage message = batch(new byte[1_000]);
        Bytes plain = message.encode();
        byte[] body = Zstd.compress(Arrays.copyOfRange(plain.array(), plain.offset(), plain.offset() + plain.length()));

        assertThat(frames.unpack(frame(plain.length(), body), MAX_BYTES)).isEqualTo(message);
    }

    @Test
    void longMessageIsCompressed() {
        assertThat(frames.pack(batch(new byte[1_000]))).hasSizeLessThan(200);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000_000, -1})
    void longMessageIsRefusedBeforeItIsUnpacked(int length) {
        assertRefused(frame(length, Zstd.compress(new byte[1_000_000])), "a message has more than 2000 bytes");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 999, 1_001})
    void wrongLengthIsRefusedAndTheNextMessageIsRead(int length) throws MalformedBytesException {
        assertRefused(frame(length, Zstd.compress(new byte[1_000])), "a damaged message");
        MirrorMessage next = batch(new byte[1_000]);
        assertThat(frames.unpack(frames.pack(next), MAX_BYTES)).isEqualTo(next);
    }

    @Test
    void bodyInAnotherFormatIsRefused() {
        assertRefused(frame(100, new byte[50]), "a damaged message");
        assertRefused(frame(100, new byte[0]), "a damaged message");
    }

    @Test
    void item18_newerFormatIsRefusedWithAdvice() {
        assertRefused(frame(2, new byte[] {MirrorMessage.FORMAT + 1, 0}), "upgrade the older one");
    }
}
