package synod.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import synod.changes.Position;
import synod.kernel.MalformedBytesException;
import synod.replica.mirror.MirrorMessage;

/** Tests of the bytes on a link. */
final class MirrorFramesTest {
    private static final MirrorMessage MESSAGE =
            new MirrorMessage.Heartbeat(7, new Position(3, 9, 5), 11, 13, List.of(17L));

    private static byte[] gzip(byte[] plain) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(plain);
        }
        return packed.toByteArray();
    }

    /** Some bits of the header of gzip have no meaning. */
    @Test
    void changedBitsAndMissingBytesNeverGiveAnotherMessage() throws MalformedBytesException {
        byte[] packed = MirrorFrames.pack(MESSAGE);
        assertThat(MirrorFrames.unpack(packed, 100)).isEqualTo(MESSAGE);
        for (int bit = 0; bit < 8 * packed.length; bit++) {
            byte[] changed = packed.clone();
            changed[bit / 8] ^= (byte) (1 << (bit % 8));
            byte[] cut = Arrays.copyOf(packed, bit / 8);
            assertThatThrownBy(() -> MirrorFrames.unpack(cut, 100)).isInstanceOf(MalformedBytesException.class);
            try {
                assertThat(MirrorFrames.unpack(changed, 100)).isEqualTo(MESSAGE);
            } catch (MalformedBytesException e) {
                assertThat(e).hasMessageContaining("message");
            }
        }
    }

    @Test
    void shortFrameCannotUnpackToALongMessage() {
        assertThatThrownBy(() -> MirrorFrames.unpack(gzip(new byte[1_000_000]), 1_000))
                .hasMessage("a message has more than 1000 bytes");
    }

    @Test
    void item18_newerFormatIsRefusedWithAdvice() {
        assertThatThrownBy(() -> MirrorFrames.unpack(gzip(new byte[] {MirrorMessage.FORMAT + 1, 0}), 100))
                .hasMessageContaining("upgrade the older one");
    }
}
