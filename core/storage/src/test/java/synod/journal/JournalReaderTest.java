package synod.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;

final class JournalReaderTest {
    private static final int BODY_BYTES = 200;

    private final MemoryDisk disk = new MemoryDisk();
    private final Journal journal =
            Journal.open(disk, JournalSettings.tiny(), (position, record) -> {}).journal();
    private final JournalReader reader = new JournalReader(disk, journal.identity());

    private void append(int count) {
        for (int i = 0; i < count; i++) {
            journal.append(new JournalRecord(1, journal.lastPosition() + 1, 0, 0, Bytes.wrap(new byte[BODY_BYTES])));
        }
        journal.fsync();
    }

    private List<Long> read(long from, long to) {
        try (JournalReader.Cursor cursor = reader.open()) {
            return read(cursor, from, to);
        }
    }

    private static List<Long> read(JournalReader.Cursor cursor, long from, long to) {
        List<Long> slots = new ArrayList<>();
        cursor.read(from, to, new JournalReader.Receiver() {
            @Override
            public boolean wants(int kind, long slot, long round, int node) {
                return true;
            }

            @Override
            public boolean take(JournalRecord record) {
                return slots.add(record.slot());
            }
        });
        return slots;
    }

    @Test
    void readsARangeAcrossSegments() {
        append(100);

        assertThat(read(7, 93)).isEqualTo(LongStream.rangeClosed(7, 93).boxed().toList());
    }

    @Test
    void oneCursorReadsRangesInAnyOrder() {
        append(100);
        SplittableRandom random = new SplittableRandom(1);

        try (JournalReader.Cursor cursor = reader.open()) {
            long to = 1;
            for (int i = 0; i < 500; i++) {
                long from = 1L + Math.floorMod(to + random.nextInt(-6, 3), 95);
                to = from + random.nextInt(6);
                assertThat(read(cursor, from, to))
                        .isEqualTo(LongStream.rangeClosed(from, to).boxed().toList());
            }
        }
    }

    @Test
    void leavesOutADamagedHeaderAndADamagedBody() {
        append(5);
        long size = RecordFormat.size(BODY_BYTES);
        try (DiskFile file = disk.open(Segment.nameOf(1))) {
            file.write(Segment.DATA_BEGINS + size, ByteBuffer.wrap(new byte[] {1}));
            file.write(Segment.DATA_BEGINS + 4 * size - 1, ByteBuffer.wrap(new byte[] {1}));
        }

        assertThat(read(1, 5)).containsExactly(1L, 3L, 5L);
    }

    @Test
    void findsNothingInTrimmedAndReusedSegments() {
        append(100);
        journal.trimBelow(60);
        append(100);
        List<String> names = disk.list();

        assertThat(read(1, 200))
                .isEqualTo(LongStream.rangeClosed(journal.firstPosition(), 200)
                        .boxed()
                        .toList());
        assertThat(disk.list()).isEqualTo(names);
    }
}
