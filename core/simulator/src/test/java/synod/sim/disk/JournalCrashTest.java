package synod.sim.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.journal.OpenedJournal;
import synod.kernel.Bytes;

/**
 * Tries every sequence of up to three operations on a journal, with a power loss of each style between any two calls of the
 * disk. After the restart all durable records must be there, no other records may appear, and no record may be reported as
 * damaged. The journal must accept new records, also if the power fails again during the recovery.
 */
@Tag("full")
class JournalCrashTest {
    private static final JournalSettings TINY = JournalSettings.tiny().withIdentity(99);

    /** A segment is prepared in two steps, and a start fills its second page again. */
    private static final JournalSettings TWO_PAGES = new JournalSettings(8192, 1024, 64 * 1024, 99);

    private static final int DRAWS = 8;

    private JournalSettings settings = TINY;
    private long states;
    private long recoveryStates;

    /** Operation on a journal. */
    private enum Operation {
        SMALL,
        HALF_SEGMENT,
        LARGER_THAN_A_SEGMENT,
        FORCE,
        TRIM,
        REOPEN
    }

    /** Disk between two calls, with the records that are durable at that time. */
    private record Moment(SimDisk disk, long forced, long last, long first) {}

    /** Journal with a model of its content, and the moments at which a power loss is tried. */
    private final class Scene {
        private final SimDisk disk = new SimDisk(bound -> 0);
        private final TreeMap<Long, JournalRecord> appended = new TreeMap<>();
        private final List<Moment> moments = new ArrayList<>();
        private Journal journal;
        private long trimmedTo = 1;

        Scene() {
            // The making of a journal is full of boundaries as well.
            disk.probe(what -> moments.add(new Moment(disk.copy(bound -> 0), 0, 0, 1)));
            journal = open();
            disk.probe(what -> snap());
            journal.append(record(1, 100));
            appended.put(1L, record(1, 100));
            journal.fsync();
        }

        private void snap() {
            moments.add(new Moment(disk.copy(bound -> 0), journal.syncedPosition(), last(), trimmedTo));
        }

        private long last() {
            return appended.isEmpty() ? 0 : appended.lastKey();
        }

        private Journal open() {
            return Journal.open(disk, settings, (position, record) -> {}).journal();
        }

        void run(Operation operation) {
            switch (operation) {
                case SMALL -> append(60);
                case HALF_SEGMENT -> append(settings.segmentBytes() * 3 / 8);
                case LARGER_THAN_A_SEGMENT -> append(settings.segmentBytes() + 900);
                case FORCE -> journal.fsync();
                case TRIM -> {
                    journal.fsync();
                    trimmedTo = journal.syncedPosition();
                    journal.trimBelow(trimmedTo);
                }
                case REOPEN -> {
                    journal.close();
                    journal = open();
                }
            }
        }

        private void append(int bytes) {
            long position = last() + 1;
            JournalRecord record = record(position, bytes);
            // Known before it is asked for: a part of it may be on the disk before the call returns.
            appended.put(position, record);
            assertThat(journal.append(record)).isEqualTo(position);
        }
    }

    @Test
    void recordsAfterAKilledProcessSurviveALaterPowerLoss() {
        Scene scene = new Scene();
        scene.run(Operation.LARGER_THAN_A_SEGMENT);
        for (Moment killed : scene.moments) {
            SimDisk disk = killed.disk();
            disk.restart();
            Journal journal =
                    Journal.open(disk, settings, (position, record) -> {}).journal();
            long last = journal.append(record(journal.lastPosition() + 1, 60));
            journal.fsync();
            disk.crash(CrashStyle.LOST);

            List<Long> found = new ArrayList<>();
            assertThat(Journal.open(disk, settings, (position, record) -> found.add(position))
                            .damage())
                    .isEmpty();
            assertThat(found).contains(last);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void survivesAPowerLossAtEveryBoundary(boolean hasTwoPages) {
        settings = hasTwoPages ? TWO_PAGES : TINY;
        for (List<Operation> sequence : sequences()) {
            Scene scene = new Scene();
            int before = scene.moments.size();
            for (Operation operation : sequence) {
                scene.run(operation);
            }
            scene.snap();
            // The moments of the making and of the first record are the same in each scene.
            int from = sequence.size() == 1 ? 0 : before;
            for (Moment moment : scene.moments.subList(from, scene.moments.size())) {
                tryEveryStyle(sequence, scene, moment);
            }
        }
        assertThat(states).isGreaterThan(50_000);
        assertThat(recoveryStates).isGreaterThan(10_000);
    }

    private void tryEveryStyle(List<Operation> sequence, Scene scene, Moment moment) {
        boolean isOpen = moment.disk().openOperationCount() > 0;
        for (CrashStyle style : CrashStyle.values()) {
            boolean isDrawn = isOpen && (style == CrashStyle.TORN || style == CrashStyle.REORDERED);
            for (int draw = 0; draw < (isDrawn ? DRAWS : 1); draw++) {
                SimDisk disk = moment.disk().copy(Chance.of(new SplittableRandom(states * 31 + draw)));
                disk.crash(style);
                states++;
                String what = sequence + ", " + style + " at " + moment;
                if (states % 8 == 0) {
                    crashWhileRecovering(what, scene, moment, disk, style);
                }
                recover(what, scene, moment, disk);
            }
            if (!isOpen) {
                break;
            }
        }
    }

    /** Tries a second power loss before every call of the recovery. */
    private void crashWhileRecovering(String what, Scene scene, Moment moment, SimDisk disk, CrashStyle style) {
        List<SimDisk> boundaries = new ArrayList<>();
        SimDisk recovering = disk.copy(Chance.of(new SplittableRandom(states)));
        recovering.probe(call -> boundaries.add(recovering.copy(Chance.of(new SplittableRandom(states)))));
        Journal.open(recovering, settings, (position, record) -> {});
        for (SimDisk boundary : boundaries) {
            boundary.crash(style);
            states++;
            recoveryStates++;
            recover(what + ", again while recovering", scene, moment, boundary);
        }
    }

    private void recover(String what, Scene scene, Moment moment, SimDisk disk) {
        TreeMap<Long, JournalRecord> read = new TreeMap<>();
        OpenedJournal opened = Journal.open(disk, settings, read::put);
        Journal journal = opened.journal();
        assertThat(opened.damage()).as(what).isEmpty();
        long last = journal.lastPosition();
        if (last < moment.forced() || last > moment.last() || journal.firstPosition() > moment.first()) {
            throw new AssertionError(what + ": has " + journal.firstPosition() + " to " + last);
        }
        for (long position = journal.firstPosition(); position <= last; position++) {
            if (!Objects.equals(scene.appended.get(position), read.get(position))) {
                throw new AssertionError(what + ": position " + position + " is " + read.get(position));
            }
        }
        // What was handed over is durable, and what comes after it is not mistaken for what was there before.
        JournalRecord next = record(1000 + last, 700);
        if (states % 2 == 0) {
            disk.crash(CrashStyle.LOST);
            journal = Journal.open(disk, settings, (position, record) -> {}).journal();
            assertThat(journal.lastPosition()).as(what).isEqualTo(last);
        }
        assertThat(journal.append(next)).isEqualTo(last + 1);
        journal.fsync();
        disk.crash(states % 3 == 0 ? CrashStyle.REORDERED : CrashStyle.LOST);
        TreeMap<Long, JournalRecord> again = new TreeMap<>();
        OpenedJournal reopened = Journal.open(disk, settings, again::put);
        assertThat(reopened.findings()).as(what).isEmpty();
        read.put(last + 1, next);
        if (!again.equals(read)) {
            throw new AssertionError(what + ": read " + read.keySet() + ", then " + again.keySet());
        }
    }

    private static JournalRecord record(long position, int bytes) {
        byte[] body = new byte[bytes];
        new SplittableRandom(position).nextBytes(body);
        return new JournalRecord((int) (position % 3), position, position * 7, 1, Bytes.wrap(body));
    }

    private static List<List<Operation>> sequences() {
        List<List<Operation>> all = new ArrayList<>();
        List<List<Operation>> longest = List.of(List.of());
        for (int length = 1; length <= 3; length++) {
            List<List<Operation>> longer = new ArrayList<>();
            for (List<Operation> sequence : longest) {
                for (Operation operation : Operation.values()) {
                    List<Operation> extended = new ArrayList<>(sequence);
                    extended.add(operation);
                    longer.add(extended);
                }
            }
            all.addAll(longer);
            longest = longer;
        }
        return all;
    }
}
