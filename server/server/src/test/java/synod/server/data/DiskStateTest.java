package synod.server.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskStateTest {
    private static final long MEBIBYTE = 1L << 20;
    private static final long SNAPSHOT = 10 * MEBIBYTE;

    private static Volume volume(long sizeMebibytes, long freeMebibytes, long ownMebibytes) {
        return new Volume(sizeMebibytes * MEBIBYTE, freeMebibytes * MEBIBYTE, ownMebibytes * MEBIBYTE, true, true);
    }

    private static DiskState next(DiskState before, long freeMebibytes) {
        return before.next(volume(1_000, freeMebibytes, 30), SNAPSHOT);
    }

    /** Item 76: the states follow each other, and end only when there is clearly more space. */
    @Test
    void aDiskThatFillsAtOnceIsFullWhenTheJournalConfirmsIt() {
        Volume filled = volume(1_000, 0, 30);

        assertThat(DiskState.OK.nextOfJournal(filled, SNAPSHOT, false)).isEqualTo(DiskState.OK);
        assertThat(DiskState.OK.nextOfJournal(filled, SNAPSHOT, true)).isEqualTo(DiskState.FULL);
    }

    @Test
    void statesFollowTheFreeSpaceInBothDirections() {
        assertThat(next(DiskState.OK, 201)).isEqualTo(DiskState.OK);
        assertThat(next(DiskState.OK, 199)).isEqualTo(DiskState.LOW);
        assertThat(next(DiskState.LOW, 24)).isEqualTo(DiskState.LOW);
        assertThat(next(DiskState.LOW, 22)).isEqualTo(DiskState.RESERVE);
        assertThat(next(DiskState.RESERVE, 0)).isEqualTo(DiskState.FULL);
        assertThat(next(DiskState.FULL, 20)).isEqualTo(DiskState.RESERVE);
        assertThat(next(DiskState.RESERVE, 24)).isEqualTo(DiskState.RESERVE);
        assertThat(next(DiskState.RESERVE, 40)).isEqualTo(DiskState.LOW);
        assertThat(next(DiskState.LOW, 210)).isEqualTo(DiskState.LOW);
        assertThat(next(DiskState.LOW, 230)).isEqualTo(DiskState.OK);
    }

    @Test
    void statesFollowTheDataOnASmallVolume() {
        Volume empty = volume(64, 64, 0);
        assertThat(empty.segmentBytes()).isEqualTo(2 * MEBIBYTE);
        assertThat(DiskState.OK.next(empty, 0)).isEqualTo(DiskState.OK);
        assertThat(DiskState.OK.next(empty, 10 * MEBIBYTE)).isEqualTo(DiskState.LOW);
        assertThat(DiskState.LOW.next(empty, 12 * MEBIBYTE)).isEqualTo(DiskState.RESERVE);
        assertThat(DiskState.RESERVE.next(volume(64, 20, 44), MEBIBYTE)).isEqualTo(DiskState.OK);
    }

    @Test
    void spareSpaceLeavesRoomForTheDataABackupAndOtherLogs() {
        Volume empty = volume(64, 64, 0);
        assertThat(empty.spareBytes(0, 0)).isEqualTo(46 * MEBIBYTE);
        assertThat(empty.spareBytes(2 * MEBIBYTE, 0)).isEqualTo(36 * MEBIBYTE);
        assertThat(empty.spareBytes(0, 60 * MEBIBYTE)).isEqualTo(4 * MEBIBYTE);
        assertThat(empty.spareBytes(SNAPSHOT, 0)).isNegative();
        assertThat(DiskState.OK.next(empty, SNAPSHOT)).isLessThan(DiskState.RESERVE);
    }

    @Test
    void historyCountsAsFreeSpace(@TempDir Path folder) throws IOException {
        long size = Volume.storeOf(folder).getTotalSpace();
        Path kept = Files.createDirectories(folder.resolve("history/7")).resolve("segment");
        try (RandomAccessFile sparse = new RandomAccessFile(kept.toFile(), "rw")) {
            sparse.setLength(size);
        }
        Volume volume = Volume.Pair.measure(folder.resolve("snapshots"), folder.resolve("journal"))
                .journal();
        assertThat(volume.free()).isBetween(size, 2 * size);
        assertThat(volume.own()).isZero();
    }

    @Test
    void longJournalIsOutdatedOnlyIfItsSpaceIsNeeded() {
        assertThat(volume(512, 10, 502).hasOutdatedFiles(MEBIBYTE)).isTrue();
        assertThat(volume(512, 412, 100).hasOutdatedFiles(MEBIBYTE)).isFalse();
        assertThat(volume(100_000, 50_000, 1_000).hasOutdatedFiles(MEBIBYTE)).isFalse();
    }

    @Test
    void fileSystemThatCannotTellChangesNothing() {
        assertThat(DiskState.OK.next(Volume.UNKNOWN, 0)).isEqualTo(DiskState.OK);
        assertThat(next(DiskState.OK, 0)).isEqualTo(DiskState.OK);
    }
}
