package synod.server.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.journal.Replay;
import synod.kernel.Bytes;
import synod.replica.disk.JournalGrowth;
import synod.server.process.Endings;
import synod.server.process.ExitCode;
import synod.testkit.Await;

@Timeout(60)
final class JournalThreadTest {
    private static final Replay NOTHING = (position, record) -> {};

    private final BadDisk disk = new BadDisk();
    private final Endings endings = new Endings();
    private final AtomicLong time = new AtomicLong();
    private final BlockingQueue<Long> durable = new LinkedBlockingQueue<>();

    private final JournalGrowth unlimited = new JournalGrowth(Long.MAX_VALUE, () -> {});

    private JournalThread open() {
        Journal journal = Journal.open(disk, JournalSettings.tiny(), NOTHING).journal();
        JournalThread thread =
                new JournalThread(journal, unlimited, durable::add, () -> {}, 1_000_000_000L, endings, time::get);
        thread.start();
        return thread;
    }

    private static JournalRecord record(int number) {
        return new JournalRecord(1, number, 0, 1, Bytes.wrap(new byte[] {(byte) number}));
    }

    private long awaitDurable(long position) throws InterruptedException {
        long last = 0;
        while (last < position) {
            Long next = durable.poll(10, TimeUnit.SECONDS);
            assertThat(next).as("durable up to %d is reported", position).isNotNull();
            assertThat(next).isGreaterThan(last);
            last = next;
        }
        return last;
    }

    private List<Long> slotsOnDisk() {
        List<Long> slots = new ArrayList<>();
        Journal.open(disk, JournalSettings.tiny(), (position, record) -> slots.add(record.slot()))
                .journal()
                .close();
        return slots;
    }

    @Test
    void reportsDurablePosition() throws InterruptedException {
        try (JournalThread thread = open()) {
            thread.persist(record(1));
            thread.flush();
            assertThat(awaitDurable(1)).isEqualTo(1);
        }
        assertThat(slotsOnDisk()).containsExactly(1L);
        assertThat(endings.isEmpty()).isTrue();
    }

    private JournalThread openAhead(BlockingQueue<Long> written, Path folder) {
        Journal journal = Journal.open(disk, JournalSettings.tiny(), NOTHING).journal();
        JournalThread thread =
                new JournalThread(journal, unlimited, durable::add, () -> {}, 1_000_000_000L, endings, time::get);
        thread.writeAhead(written::add, new MachineBoot(folder.resolve("journal")));
        thread.start();
        return thread;
    }

    @Test
    void writesDuringAnFsyncAndChangesSegmentsBetweenTwo(@TempDir Path folder) throws InterruptedException {
        BlockingQueue<Long> written = new LinkedBlockingQueue<>();
        try (JournalThread thread = openAhead(written, folder)) {
            CountDownLatch gate = disk.holdFsyncs();
            for (int i = 1; i <= 2; i++) {
                thread.persist(record(i));
                thread.flush();
                assertThat(written.poll(10, TimeUnit.SECONDS)).isEqualTo(i);
            }
            assertThat(durable).isEmpty();
            for (int i = 3; i <= 500; i++) {
                thread.persist(record(i));
            }
            thread.flush();
            gate.countDown();
        }
        assertThat(slotsOnDisk()).hasSize(500);
        assertThat(endings.isEmpty()).isTrue();
    }

    @Test
    void aFailedFsyncInTheBackgroundCountsAsANewBoot(@TempDir Path folder) {
        try (JournalThread thread = openAhead(new LinkedBlockingQueue<>(), folder)) {
            disk.breakFsyncs();
            thread.persist(record(1));
            thread.flush();
        }
        assertThat(endings.isEmpty()).isFalse();
        assertThat(durable).isEmpty();
        assertThat(folder.resolve("disk-failure")).exists();
    }

    @Test
    void journalDoesNotOutrunASnapshot() throws InterruptedException {
        JournalGrowth growth = new JournalGrowth(2 * JournalGrowth.RECORD_BYTES, () -> {});
        Journal journal = Journal.open(disk, JournalSettings.tiny(), NOTHING).journal();
        try (JournalThread thread =
                new JournalThread(journal, growth, durable::add, () -> {}, 1_000_000_000L, endings, time::get)) {
            for (int i = 1; i <= 8; i++) {
                thread.persist(record(i));
                if (i == 3) {
                    thread.onSnapshotBegun();
                }
            }
            thread.start();
            assertThat(awaitDurable(1))
                    .as("the records before the snapshot, and one interval")
                    .isEqualTo(5);
            thread.onSnapshotEnded();
            assertThat(awaitDurable(8)).isEqualTo(8);
        }
    }

    @Test
    void oneFsyncCoversAllWaitingRecords() throws InterruptedException {
        try (JournalThread thread = open()) {
            CountDownLatch gate = disk.holdFsyncs();
            thread.persist(record(1));
            thread.flush();
            for (int i = 2; i <= 100; i++) {
                thread.persist(record(i));
                thread.flush();
            }
            gate.countDown();
            awaitDurable(100);
            assertThat(thread.stats().fsyncs()).isLessThanOrEqualTo(2 + 100 / 2);
        }
        assertThat(slotsOnDisk()).hasSize(100);
    }

    @Test
    void keepsOrderWhenQueueIsFull() throws InterruptedException {
        int count = 40_000;
        try (JournalThread thread = open()) {
            CountDownLatch gate = disk.holdFsyncs();
            for (int i = 1; i <= count; i++) {
                thread.persist(record(i));
                if (i % 1000 == 0) {
                    thread.flush();
                }
            }
            gate.countDown();
            // Call flush after each report, as the event loop does at the end of a turn.
            long last = 0;
            while (last < count) {
                thread.flush();
                Long next = durable.poll(10, TimeUnit.SECONDS);
                assertThat(next).isNotNull();
                last = next;
            }
        }
        List<Long> slots = slotsOnDisk();
        assertThat(slots).hasSize(count).isSorted();
    }

    @Test
    void closeWritesWaitingRecords() {
        JournalThread thread = open();
        for (int i = 1; i <= 10; i++) {
            thread.persist(record(i));
        }
        thread.flush();
        thread.close();
        assertThat(slotsOnDisk()).hasSize(10);
    }

    @Test
    void failedFsyncEndsProcessWithoutAcknowledgement() throws InterruptedException {
        JournalThread thread = open();
        thread.persist(record(1));
        thread.flush();
        awaitDurable(1);
        disk.breakFsyncs();
        thread.persist(record(2));
        thread.flush();
        Endings.Ending ending = endings.await();
        assertThat(ending.code()).isEqualTo(ExitCode.DISK);
        assertThat(ending.line()).contains("fsync failed").contains("Input/output error");
        assertThat(durable).isEmpty();
        thread.persist(record(3));
        thread.flush();
        thread.close();
        assertThat(durable).isEmpty();
    }

    // Tests of records that the event loop writes itself.

    private boolean writeOnLoop(JournalThread thread) {
        Thread caller = Thread.currentThread();
        return thread.writeOnLoop(position -> {
            assertThat(Thread.currentThread()).isSameAs(caller);
            durable.add(position);
        });
    }

    @Test
    void eventLoopWritesSingleRecord() {
        try (JournalThread thread = open()) {
            Await.until(thread::isIdle);
            for (long i = 1; i <= 100; i++) {
                thread.persist(record((int) i));
                assertThat(writeOnLoop(thread)).isTrue();
                assertThat(durable.poll()).isEqualTo(i);
            }
            assertThat(writeOnLoop(thread)).as("nothing waits").isFalse();
            assertThat(thread.stats().fsyncs()).isEqualTo(100);
        }
        assertThat(slotsOnDisk()).hasSize(100).isSorted();
    }

    @Test
    void eventLoopDoesNotWriteManyRecords() throws InterruptedException {
        try (JournalThread thread = open()) {
            Await.until(thread::isIdle);
            for (int i = 1; i <= 5; i++) {
                thread.persist(record(i));
            }
            assertThat(writeOnLoop(thread)).isFalse();
            thread.flush();
            awaitDurable(5);
        }
        assertThat(slotsOnDisk()).hasSize(5).isSorted();
    }

    @Test
    void eventLoopDoesNotWriteWhileThreadWrites() throws InterruptedException {
        try (JournalThread thread = open()) {
            CountDownLatch gate = disk.holdFsyncs();
            thread.persist(record(1));
            thread.flush();
            Await.until(disk::isHolding);
            thread.persist(record(2));
            assertThat(writeOnLoop(thread)).isFalse();
            gate.countDown();
            thread.flush();
            awaitDurable(2);
        }
        assertThat(slotsOnDisk()).containsExactly(1L, 2L);
    }

    private void fsyncTaking(JournalThread thread, int record, long nanos) throws InterruptedException {
        CountDownLatch gate = disk.holdFsyncs();
        thread.persist(record(record));
        thread.flush();
        Await.until(disk::isHolding);
        time.addAndGet(nanos);
        gate.countDown();
        awaitDurable(record);
        Await.until(thread::isIdle);
    }

    @Test
    void eventLoopDoesNotWriteToSlowDisk() throws InterruptedException {
        try (JournalThread thread = open()) {
            for (int i = 1; i <= 100; i++) {
                fsyncTaking(thread, i, 1_100_000L);
            }
            thread.persist(record(101));
            assertThat(writeOnLoop(thread)).isFalse();
            thread.flush();
            awaitDurable(101);
            Await.until(thread::isIdle);
            // The disk becomes fast again.
            for (int i = 102; i <= 105; i++) {
                fsyncTaking(thread, i, 0);
            }
            thread.persist(record(106));
            assertThat(writeOnLoop(thread)).isTrue();
        }
    }

    /** The moving average ignores one slow fsync among fast ones, unless it is very slow. */
    @Test
    void eventLoopWritesAfterOneSlowFsync() throws InterruptedException {
        try (JournalThread thread = open()) {
            fsyncTaking(thread, 1, 15_900_000L);
            thread.persist(record(2));
            assertThat(writeOnLoop(thread)).isTrue();
            awaitDurable(2);
            fsyncTaking(thread, 3, 1_000_000_000L);
            thread.persist(record(4));
            assertThat(writeOnLoop(thread)).as("after an fsync of one second").isFalse();
        }
    }

    @Test
    void threadWritesRecordsAfterFullDisk() throws InterruptedException {
        int written = 0;
        try (JournalThread thread = open()) {
            disk.fill(true);
            Await.until(thread::isIdle);
            do {
                written++;
                thread.persist(record(written));
            } while (writeOnLoop(thread) && written < 100_000);
            assertThat(written).as("records before the disk is full").isLessThan(100_000);
            thread.flush();
            disk.fill(false);
            awaitDurable(written);
        }
        assertThat(slotsOnDisk()).hasSize(written).isSorted();
        assertThat(endings.isEmpty()).isTrue();
    }

    @Test
    void failedFsyncOnEventLoopEndsProcess() throws InterruptedException {
        JournalThread thread = open();
        Await.until(thread::isIdle);
        disk.breakFsyncs();
        thread.persist(record(1));
        assertThat(writeOnLoop(thread)).isFalse();
        assertThat(endings.await().code()).isEqualTo(ExitCode.DISK);
        assertThat(durable).isEmpty();
    }
}
