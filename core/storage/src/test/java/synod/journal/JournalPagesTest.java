package synod.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;

/** The system reads a page that is not in its cache before it changes a part of it. So the first write to a page must cover all of it. */
final class JournalPagesTest {
    private static final int PAGE_BYTES = 4096;
    private static final byte UNTOUCHED = 0x55;

    @Test
    void theFirstWriteToAPageCoversItsEnd() {
        MemoryDisk disk = new MemoryDisk();
        Journal journal = Journal.open(
                        disk, new JournalSettings(64 << 10, 4096, 64 << 10, 42), (position, record) -> {})
                .journal();
        String segment = Segment.nameOf(1);
        byte[] old = disk.bytes(segment);
        Arrays.fill(old, Segment.DATA_BEGINS, old.length, UNTOUCHED);
        disk.open(segment).write(0, ByteBuffer.wrap(old));

        for (int slot = 1; slot <= 20; slot++) {
            journal.append(new JournalRecord(1, slot, 0, 0, Bytes.wrap(new byte[slot == 1 ? PAGE_BYTES : 1_500])));
            journal.fsync();

            byte[] bytes = disk.bytes(segment);
            int end = bytes.length;
            while (bytes[end - 1] == UNTOUCHED) {
                end--;
            }
            assertThat(end % PAGE_BYTES)
                    .as("the end of the written part, %d", end)
                    .isZero();
        }
    }
}
