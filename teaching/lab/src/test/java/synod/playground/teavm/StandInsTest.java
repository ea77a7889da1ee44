package synod.playground.teavm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.teavm.classlib.java.security.TMessageDigest;
import org.teavm.classlib.java.util.THexFormat;
import org.teavm.classlib.java.util.TSplittableRandom;
import org.teavm.classlib.java.util.zip.TCRC32C;

/** Compares the replacements for the browser with the JDK. */
class StandInsTest {
    private final SplittableRandom random = new SplittableRandom(1);

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void randomNumbersAreTheSame() {
        SplittableRandom real = new SplittableRandom(7);
        TSplittableRandom ours = new TSplittableRandom(7);
        for (int i = 1; i < 500; i++) {
            int bound = i % 2 == 0 ? i : Integer.MAX_VALUE / 3 * 2;
            assertThat(ours.nextLong()).isEqualTo(real.nextLong());
            assertThat(ours.nextInt(bound)).isEqualTo(real.nextInt(bound));
            assertThat(ours.nextLong((long) bound << 32)).isEqualTo(real.nextLong((long) bound << 32));
        }
    }

    @Test
    void digestsAndChecksumsAreTheSame() throws NoSuchAlgorithmException {
        for (int length = 0; length < 200; length++) {
            byte[] bytes = bytes(length);
            assertThat(TMessageDigest.getInstance("SHA-256").digest(bytes))
                    .isEqualTo(MessageDigest.getInstance("SHA-256").digest(bytes));
            CRC32C real = new CRC32C();
            TCRC32C ours = new TCRC32C();
            real.update(bytes);
            ours.update(bytes);
            assertThat(ours.getValue()).isEqualTo(real.getValue());
        }
    }

    @Test
    void numbersAndBytesAreTheSame() {
        for (int i = 0; i < 200; i++) {
            byte[] bytes = bytes(9);
            long value = ByteBuffer.wrap(bytes).getLong(1);
            assertThat(MissingMethods.getLong(bytes, 1)).isEqualTo(value);
            byte[] other = new byte[9];
            other[0] = bytes[0];
            MissingMethods.set(other, 1, value);
            assertThat(other).isEqualTo(bytes);
            other[i % 9] ^= (byte) i;
            byte[] cut = Arrays.copyOf(other, i % 10);
            assertThat(MissingMethods.compareUnsigned(bytes, cut)).isEqualTo(Arrays.compareUnsigned(bytes, cut));
            long[] longs = {0, value};
            assertThat(MissingMethods.compare(longs, new long[i % 3]))
                    .isEqualTo(Arrays.compare(longs, new long[i % 3]));
            String digits = HexFormat.of().toHexDigits(value);
            assertThat(THexFormat.of().toHexDigits(value)).isEqualTo(digits);
            assertThat(THexFormat.fromHexDigitsToLong(digits)).isEqualTo(value);
            assertThat(THexFormat.of().formatHex(bytes, 1, 9)).isEqualTo(digits);
        }
    }
}
