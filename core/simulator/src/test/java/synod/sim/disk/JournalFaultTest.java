package synod.sim.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.journal.DiskFailureException;
import synod.journal.DiskFullException;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.journal.LostRecords;
import synod.journal.OpenedJournal;
import synod.kernel.Bytes;

/** Tests the journal on a disk with faults. */
class JournalFaultTest {
    private static final JournalSettings SETTINGS = JournalSettings.tiny().withIdentity(3);
    private static final int ALWAYS = 1_000_000;

    private final SimDisk disk = new SimDisk(Chance.of(new SplittableRandom(1)));

    /** Single disk fault. */
    @SuppressWarnings("ImmutableEnumChecker") // a record of numbers is as good
    private enum Fault {
        VANISHED(new DiskFaults(0, 0, 0, 0, ALWAYS, 0, 0)),
        MISDIRECTED(new DiskFaults(0, 0, 0, ALWAYS, 0, 0, 0)),
        ROT(new DiskFaults(0, ALWAYS, 0, 0, 0, 0, 0)),
        ZEROED(new DiskFaults(0, 0, ALWAYS, 0, 0, 0, 0)),
        FAILED_WRITE(new DiskFaults(0, 0, 0, 0, 0, ALWAYS, 0)),
        FAILED_FORCE(new DiskFaults(0, 0, 0, 0, 0, 0, ALWAYS));

        private final DiskFaults faults;

        Fault(DiskFaults faults) {
            this.faults = faults;
        }
    }

    /** Run of a journal with one fault, and the records that it reported as durable. */
    private static final class Run {
        private final SimDisk disk;
        private final Map<Long, JournalRecord> appended = new TreeMap<>();
        private long forced;
        private long first = 1;
        private int calls;

        Run(long seed) {
            disk = new SimDisk(Chance.of(new SplittableRandom(seed)));
        }

        /** Runs the journal with the fault at the call with this number; -1 for no fault. */
        void go(Fault fault, int strikeAt) {
            disk.probe(what -> disk.faults(calls++ == strikeAt ? fault.faults : DiskFaults.NONE));
            try {
                work();
            } catch (DiskFailureException expected) {
                // The process ends, as a server's does.
                assertThat(fault).isIn(Fault.FAILED_WRITE, Fault.FAILED_FORCE);
            }
            disk.probe(null);
            disk.faults(DiskFaults.NONE);
            disk.restart();
        }

        private void work() {
            Journal journal =
                    Journal.open(disk, SETTINGS, (position, record) -> {}).journal();
            SplittableRandom random = new SplittableRandom(4);
            for (int i = 0; i < 14; i++) {
                byte[] body = new byte[100 + random.nextInt(900)];
                random.nextBytes(body);
                JournalRecord record = new JournalRecord(1, i, 2, 3, Bytes.wrap(body));
                appended.put(journal.lastPosition() + 1, record);
                journal.append(record);
                if (i % 2 == 1) {
                    journal.fsync();
                    forced = journal.syncedPosition();
                }
                if (i == 9) {
                    first = forced;
                    journal.trimBelow(forced);
                }
            }
        }
    }

    /** After any single fault at any call, each synced record is present or reported as lost. */
    @ParameterizedTest
    @EnumSource(Fault.class)
    @Tag("full")
    void neverLosesSilentlyByOneFault(Fault fault) {
        Run well = new Run(0);
        well.go(fault, -1);
        assertThat(well.calls).isGreaterThan(50);
        int lost = 0;
        for (int call = 0; call < well.calls; call++) {
            for (int seed = 0; seed < 20; seed++) {
                Run run = new Run(seed);
                run.go(fault, call);
                lost += judge(run, fault + " at call " + call + ", seed " + seed) ? 1 : 0;
            }
        }
        boolean mayLose = fault != Fault.FAILED_WRITE && fault != Fault.FAILED_FORCE;
        assertThat(lost > 0).isEqualTo(mayLose);
    }

    private static boolean judge(Run run, String what) {
        TreeMap<Long, JournalRecord> read = new TreeMap<>();
        OpenedJournal opened = Journal.open(run.disk, SETTINGS, read::put);
        read.forEach((position, record) -> assertThat(record).as(what).isEqualTo(run.appended.get(position)));
        for (long position = run.first; position <= run.forced; position++) {
            if (!read.containsKey(position) && !isReported(opened, position)) {
                throw new AssertionError(what + ": " + position + " is silently gone, " + opened.findings());
            }
        }
        return !opened.damage().isEmpty();
    }

    private static boolean isReported(OpenedJournal opened, long position) {
        for (LostRecords damage : opened.damage()) {
            if (damage.position() <= position && position <= damage.lastPosition()) {
                return true;
            }
        }
        return false;
    }

    @Test
    void refusesEverythingAfterAFailedFsync() {
        Journal journal = open();
        append(journal, 1);
        disk.failNextFsync();
        assertThatThrownBy(journal::fsync).isInstanceOf(DiskFailureException.class);
        refusesEverything(journal);
    }

    @Test
    void refusesEverythingAfterAFailedWrite() {
        Journal journal = open();
        append(journal, 1);
        disk.failNextWrite();
        assertThatThrownBy(journal::fsync).isInstanceOf(DiskFailureException.class);
        refusesEverything(journal);
    }

    private void refusesEverything(Journal journal) {
        assertThat(journal.syncedPosition()).isZero();
        long fsyncs = disk.usage().fsyncs();
        long writes = disk.usage().writes();
        assertThatThrownBy(() -> append(journal, 1)).isInstanceOf(DiskFailureException.class);
        assertThatThrownBy(journal::fsync).isInstanceOf(DiskFailureException.class);
        assertThatThrownBy(() -> journal.trimBelow(1)).isInstanceOf(DiskFailureException.class);
        journal.close();
        assertThat(disk.usage().fsyncs()).isEqualTo(fsyncs);
        assertThat(disk.usage().writes()).isEqualTo(writes);
    }

    /** The page cache can show data that is not durable. The journal must make it durable before it returns it after opening. */
    @Test
    void doesNotBelieveTheCacheAfterAFailedFsync() {
        Journal journal = open();
        append(journal, 100);
        journal.fsync();
        append(journal, 100);
        disk.failNextFsync();
        assertThatThrownBy(journal::fsync).isInstanceOf(DiskFailureException.class);
        disk.restart();
        List<Long> seen = positions();
        assertThat(seen).containsExactly(1L, 2L);
        disk.crash(CrashStyle.LOST);
        assertThat(positions()).isEqualTo(seen);
    }

    @Test
    void goesOnWhenThereIsRoomAgain() {
        Journal journal = open();
        append(journal, 100);
        journal.fsync();
        disk.capacity(0);
        assertThat(journal.isCramped()).isFalse();
        long last = 1;
        DiskFullException full = null;
        while (full == null) {
            try {
                last = append(journal, 1000);
                journal.fsync();
            } catch (DiskFullException expected) {
                full = expected;
            }
        }
        assertThat(last).isGreaterThan(3);
        assertThat(journal.isCramped()).isTrue();
        assertThat(journal.lastPosition()).isEqualTo(last);
        assertThat(journal.syncedPosition()).isEqualTo(last);
        assertThatThrownBy(() -> append(journal, 1000)).isInstanceOf(DiskFullException.class);
        disk.capacity(1 << 20);
        assertThat(append(journal, 1000)).isEqualTo(last + 1);
        journal.fsync();
        assertThat(journal.isCramped()).isFalse();
        disk.crash(CrashStyle.LOST);
        assertThat(positions()).hasSize((int) last + 1);
    }

    @Test
    void readsAroundABadSector() {
        Journal journal = open();
        for (int i = 0; i < 12; i++) {
            append(journal, 700);
        }
        journal.close();
        for (String name : disk.list()) {
            int sectors = disk.contents(name).length / SimFile.SECTOR_BYTES;
            for (int sector = 0; sector < sectors; sector++) {
                SimDisk bad = disk.copy(Chance.of(new SplittableRandom(1)));
                bad.makeUnreadable(name, sector);
                List<Long> seen = new ArrayList<>();
                OpenedJournal opened = Journal.open(bad, SETTINGS, (position, record) -> seen.add(position));
                for (long position = 1; position <= 12; position++) {
                    assertThat(seen.contains(position) || isReported(opened, position))
                            .as(name + " " + sector + " " + position)
                            .isTrue();
                }
                assertThat(seen).hasSizeGreaterThanOrEqualTo(9);
            }
        }
    }

    @Test
    void forcesOnceForManyAndTouchesOnlyWhatItWrote() {
        Journal journal = Journal.open(disk, JournalSettings.defaults(), (position, record) -> {})
                .journal();
        append(journal, 100);
        journal.fsync();
        DiskUsage before = disk.usage();
        for (int i = 0; i < 100; i++) {
            append(journal, 100);
        }
        journal.fsync();
        DiskUsage used = disk.usage().since(before);
        assertThat(used.fsyncs()).isEqualTo(1);
        // One run of records, and both copies of the watermark, which is not forced.
        assertThat(used.writes()).isEqualTo(3);
        // The run ends with a whole page.
        assertThat(used.writtenBytes()).isLessThan(100 * 160 + 1024 + 4096);
    }

    private Journal open() {
        return Journal.open(disk, SETTINGS, (position, record) -> {}).journal();
    }

    private List<Long> positions() {
        List<Long> positions = new ArrayList<>();
        assertThat(Journal.open(disk, SETTINGS, (position, record) -> positions.add(position))
                        .damage())
                .isEmpty();
        return positions;
    }

    private static long append(Journal journal, int bytes) {
        return journal.append(new JournalRecord(1, 2, 3, 4, Bytes.wrap(new byte[bytes])));
    }
}
