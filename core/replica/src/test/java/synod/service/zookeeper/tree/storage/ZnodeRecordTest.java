package synod.service.zookeeper.tree.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ZnodeRecordTest {
    @Test
    void isCanonicalOnlyIfPackingGivesTheSameBytes() {
        Random random = new Random(1);
        ZnodeRecord.Figures figures = new ZnodeRecord.Figures();
        int canonical = 0;
        for (int i = 0; i < 20_000; i++) {
            // Most bytes are zero, so that many optional parts have their initial values.
            byte[] packed = new byte[400];
            packed[0] = (byte) (random.nextInt(ZnodeRecord.PLACEHOLDER) & random.nextInt());
            for (int changes = random.nextInt(8); changes > 0; changes--) {
                packed[1 + random.nextInt(70)] = 1;
            }
            int end = ZnodeRecord.nameAt(packed) + ZnodeRecord.nameLength(packed);
            if (end > packed.length) {
                assertThat(ZnodeRecord.isCanonical(packed)).isFalse();
                continue;
            }
            packed = Arrays.copyOf(packed, end + random.nextInt(2));
            figures.read(packed);
            boolean expected = Arrays.equals(packed, ZnodeRecord.repack(packed, figures));
            assertThat(ZnodeRecord.isCanonical(packed)).isEqualTo(expected);
            canonical += expected ? 1 : 0;
        }
        assertThat(canonical).isBetween(2_000, 18_000);
    }
}
