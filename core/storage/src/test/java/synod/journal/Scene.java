package synod.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import synod.kernel.Bytes;

/**
 * A journal of several segments with known records, all of them durable. It opens damaged copies of itself, and checks that
 * each record is either unchanged or reported as lost.
 */
final class Scene {
    private static final JournalSettings LARGE = new JournalSettings(16 * 1024, 4096, 64 * 1024, 42);
    private static final JournalSettings SMALL = JournalSettings.tiny().withIdentity(42);

    final JournalSettings settings;
    final MemoryDisk disk = new MemoryDisk();
    final TreeMap<Long, JournalRecord> records = new TreeMap<>();

    /** Copies of the disk after each fsync. */
    final List<MemoryDisk> past = new ArrayList<>();

    long first = 1;
    long last;

    private Scene(JournalSettings settings) {
        this.settings = settings;
    }

    /** Creates a journal of about 64 KiB with segments of 16 KiB. */
    static Scene large(long seed, boolean isTrimmed) {
        return of(seed, LARGE, 64 * 1024, 2600, isTrimmed ? 1 : 0);
    }

    /** Creates a journal of about 64 KiB with segments of 16 KiB. All of them reuse the files of trimmed segments. */
    static Scene reused(long seed) {
        Scene scene = of(seed, LARGE, 400 * 1024, 2600, Integer.MAX_VALUE);
        for (String name : scene.segments()) {
            Segment.Header header = Segment.Header.readCopy(scene.disk.open(name), 0);
            assertThat(header != null && header.isReused()).as(name).isTrue();
        }
        return scene;
    }

    /** Creates a journal of about 16 KiB with segments of 4 KiB. */
    static Scene small(long seed) {
        return of(seed, SMALL, 16 * 1024, 800, 0);
    }

    private static Scene of(long seed, JournalSettings settings, int bytes, int mostBody, int trims) {
        Scene scene = new Scene(settings);
        SplittableRandom random = new SplittableRandom(seed);
        Journal journal = scene.openWell(scene.disk);
        int written = 0;
        int trimmed = 0;
        while (written < bytes) {
            byte[] body = new byte
                    [random.nextInt(4) == 0 ? random.nextInt(20) : mostBody / 4 + random.nextInt(3 * mostBody / 4)];
            random.nextBytes(body);
            JournalRecord record = new JournalRecord(
                    random.nextInt(3), random.nextLong(1000), random.nextLong(9), random.nextInt(5), Bytes.wrap(body));
            scene.last = journal.append(record);
            scene.records.put(scene.last, record);
            written += body.length;
            if (random.nextInt(3) == 0 || written >= bytes) {
                journal.fsync();
                scene.past.add(scene.disk.copy());
            }
            boolean isDue = trims == 1 ? written > bytes / 2 : scene.segments().size() > 4;
            if (trimmed < trims && isDue) {
                journal.fsync();
                journal.trimBelow(scene.last);
                assertThat(journal.firstPosition()).isGreaterThan(scene.first);
                scene.first = journal.firstPosition();
                scene.records.headMap(scene.first).clear();
                scene.past.clear();
                trimmed++;
            }
        }
        // The spare file is not part of the journal. The next opening removes it anyway.
        scene.disk.delete(Segment.SPARE);
        return scene;
    }

    /** Opens the journal on this disk and ignores its records. */
    Journal openWell(MemoryDisk on) {
        return Journal.open(on, settings, (position, record) -> {}).journal();
    }

    /** Result of opening a damaged journal. */
    record Outcome(boolean isNoticed, boolean isAnythingLost, boolean isTailCut) {}

    /**
     * Opens a damaged copy and checks the result. Each record must be read as it was appended, or reported as lost. A reported
     * identity must be correct.
     *
     * @param what describes the damage in messages
     * @param isTriedOn append more records afterwards, and open the journal once more
     */
    Outcome open(MemoryDisk damaged, String what, boolean isTriedOn) {
        TreeMap<Long, JournalRecord> read = new TreeMap<>();
        OpenedJournal opened = Journal.open(damaged, settings, read::put);
        judge(what, read, opened);
        if (isTriedOn) {
            goOn(damaged, what, read, opened);
        }
        boolean isTailCut = opened.findings().stream().anyMatch(Finding.TornTail.class::isInstance);
        return new Outcome(!opened.findings().isEmpty(), !opened.damage().isEmpty(), isTailCut);
    }

    private void judge(String what, Map<Long, JournalRecord> read, OpenedJournal opened) {
        read.forEach((position, record) -> {
            if (!record.equals(records.get(position))) {
                throw new AssertionError(what + ": position " + position + " silently became " + record);
            }
        });
        long position = first;
        for (LostRecords damage : opened.damage()) {
            requireRead(what, read, opened, position, Math.min(damage.position() - 1, last));
            position = Math.max(position, damage.lastPosition() + 1);
            if (damage instanceof LostRecords.Body body) {
                JournalRecord record = records.get(body.position());
                assertThat(record).as(what).isNotNull();
                if (record != null) {
                    assertThat(body)
                            .as(what)
                            .isEqualTo(new LostRecords.Body(
                                    body.position(), record.kind(), record.slot(), record.round(), record.node()));
                }
            }
        }
        requireRead(what, read, opened, position, last);
        if (opened.journal().lastPosition() < last) {
            throw new AssertionError(
                    what + ": wrongly cut to " + opened.journal().lastPosition() + " of " + last);
        }
    }

    private static void requireRead(
            String what, Map<Long, JournalRecord> read, OpenedJournal opened, long from, long to) {
        for (long position = from; position <= to; position++) {
            if (!read.containsKey(position)) {
                throw new AssertionError(what + ": position " + position + " is silently gone; " + opened.findings());
            }
        }
    }

    /** Appends more records, and checks that the next opening reports the same losses. */
    private void goOn(MemoryDisk damaged, String what, Map<Long, JournalRecord> read, OpenedJournal opened) {
        Journal journal = opened.journal();
        for (int i = 0; i < 3; i++) {
            JournalRecord record = new JournalRecord(7, i, i, i, Bytes.wrap(new byte[300]));
            read.put(journal.append(record), record);
            journal.fsync();
        }
        TreeMap<Long, JournalRecord> again = new TreeMap<>();
        OpenedJournal reopened = Journal.open(damaged, settings, again::put);
        assertThat(again).as(what).isEqualTo(read);
        assertThat(lost(reopened)).as(what).isEqualTo(lost(opened));
        // The first opening has repaired everything that can be repaired.
        assertThat(reopened.findings()).as(what).hasSameSizeAs(reopened.damage());
    }

    private static List<Long> lost(OpenedJournal opened) {
        List<Long> positions = new ArrayList<>();
        for (LostRecords damage : opened.damage()) {
            for (long position = damage.position(); position <= damage.lastPosition(); position++) {
                positions.add(position);
            }
        }
        return positions;
    }

    /** Returns the names of the segments, oldest first. */
    List<String> segments() {
        return disk.list().stream().filter(name -> Segment.firstOf(name) > 0).toList();
    }

    /** Returns the offsets of the record headers in an undamaged segment. */
    List<Integer> headers(String segment) {
        List<Integer> offsets = new ArrayList<>();
        RecordFormat format = new RecordFormat(settings.identity(), Segment.firstOf(segment));
        java.nio.ByteBuffer buffer = java.nio.ByteBuffer.wrap(disk.bytes(segment));
        int at = Segment.DATA_BEGINS;
        while (at + RecordFormat.HEADER_BYTES <= buffer.capacity() && format.isHeader(buffer, at, at)) {
            offsets.add(at);
            at += (int) RecordFormat.size(RecordFormat.bodyLength(buffer, at));
        }
        return offsets;
    }

    /** Returns true if all bytes of a range are zero. */
    static boolean isZero(byte[] bytes, int from, int to) {
        return Arrays.equals(bytes, from, to, new byte[to - from], 0, to - from);
    }
}
