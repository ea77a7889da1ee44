package synod.sim.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.DiskFile;
import synod.journal.DiskFullException;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.journal.OpenedJournal;
import synod.kernel.Bytes;

/** The journal takes its space in advance. A hole that it finds at a start must not turn a full disk into a failed one. */
final class JournalHolesTest {
    private static final int MIB = 1 << 20;
    private static final long CAPACITY = 1L << 30;
    private static final int LARGE = 100_000;
    private static final int SMALL = 4_000;
    private static final JournalSettings GROWING = new JournalSettings(64 * MIB, 1 << 16, MIB, 1);
    private static final JournalSettings EVEN = new JournalSettings(MIB, 1 << 16, MIB, 1);

    private final SimDisk disk = new SimDisk(Chance.of(new SplittableRandom(1)));

    JournalHolesTest() {
        disk.capacity(CAPACITY);
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL, LARGE})
    void groupsFindTheNextSegmentFilled(int groupBytes) {
        Journal journal = open(GROWING);
        write(journal, MIB * 9 / 10, groupBytes);
        disk.capacity(0);

        write(journal, 2 * MIB, groupBytes);

        assertNothingIsLost(journal, GROWING);
    }

    @Test
    void withLittleRoomLargeGroupsFindTheNextSegmentFilledToo() {
        disk.capacity(8 * MIB);
        Journal journal = open(EVEN);
        write(journal, MIB * 9 / 10, LARGE);
        disk.capacity(0);

        write(journal, MIB, LARGE);

        assertNothingIsLost(journal, EVEN);
    }

    @Test
    void aHoleOnAFullDiskLetsTheRecordWait() {
        write(open(GROWING), LARGE, LARGE);
        disk.crash(CrashStyle.LOST);
        try (DiskFile segment = disk.open("journal-0000000000000001")) {
            segment.truncate(25 * 4_096);
            segment.extend(MIB);
            segment.fsync();
        }
        Journal journal = open(GROWING);
        long last = journal.append(record(SMALL));
        disk.capacity(0);

        assertThatThrownBy(() -> journal.append(record(LARGE))).isInstanceOf(DiskFullException.class);
        journal.fsync();
        assertThat(journal.syncedPosition()).isEqualTo(last);

        disk.capacity(CAPACITY);
        assertThat(journal.append(record(LARGE))).isEqualTo(last + 1);
        journal.fsync();
        assertNothingIsLost(journal, GROWING);
    }

    @Test
    void aReusedSegmentHasAllOfItsSpace() {
        Journal journal = open(EVEN);
        write(journal, 5 * MIB, 600_000);
        journal.trimBelow(journal.syncedPosition());
        write(journal, 2 * MIB, LARGE);
        disk.capacity(0);

        write(journal, 3 * MIB, SMALL);

        assertNothingIsLost(journal, EVEN);
    }

    @Test
    void theFirstWriteAfterAStartDoesNotFillTheNextSegment() {
        Journal before = open(GROWING);
        write(before, 6 * MIB, SMALL);
        before.close();
        Journal journal = open(GROWING);
        DiskUsage started = disk.usage();

        write(journal, SMALL, SMALL);

        assertThat(disk.usage().since(started).writtenBytes()).isLessThan(2 * MIB);
    }

    private Journal open(JournalSettings settings) {
        return Journal.open(disk, settings, (position, record) -> {}).journal();
    }

    /** Writes about this many bytes, with an fsync for each record. */
    private static void write(Journal journal, int totalBytes, int recordBytes) {
        for (int i = 0; i < totalBytes / recordBytes; i++) {
            journal.append(record(recordBytes));
            journal.fsync();
        }
    }

    private static JournalRecord record(int bytes) {
        byte[] body = new byte[bytes];
        new SplittableRandom(bytes).nextBytes(body);
        return new JournalRecord(1, 2, 3, 4, Bytes.wrap(body));
    }

    private void assertNothingIsLost(Journal journal, JournalSettings settings) {
        disk.crash(CrashStyle.LOST);
        List<Long> positions = new ArrayList<>();
        OpenedJournal opened = Journal.open(disk, settings, (position, record) -> positions.add(position));
        assertThat(opened.findings()).isEmpty();
        assertThat(positions).endsWith(journal.lastPosition()).hasSize((int)
                (journal.lastPosition() - journal.firstPosition() + 1));
    }
}
