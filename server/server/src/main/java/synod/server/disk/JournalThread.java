package synod.server.disk;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jctools.queues.SpscArrayQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.DiskFailureException;
import synod.journal.DiskFullException;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.replica.disk.JournalGrowth;
import synod.replica.disk.JournalQueue;
import synod.replica.disk.JournalWriter;
import synod.server.process.ExitCode;
import synod.server.process.FatalExit;
import synod.server.process.StallHistory;

/**
 * Thread that drives the {@link JournalWriter}. It appends all waiting records, calls fsync once, and reports the position up to
 * which everything is durable. Records that arrive during an fsync form the next group.
 *
 * <p>If only a few records wait and this thread is idle, the event loop may write them itself: see {@link #writeOnLoop}.
 *
 * <p>Only the event loop adds records. They go through a bounded queue, so that the loop never blocks. If the queue is
 * full, further records wait in a second queue on the side of the loop; the replica limits their number.
 *
 * <p>Never interrupt this thread, because an interrupt during file I/O closes the file. {@link #close} ends it.
 *
 * <p>If a write or an fsync fails, the process ends: the content of the disk is then unknown, and a second fsync could
 * succeed without the data. If the disk is full, the thread waits for free space. Until then the server acknowledges no
 * writes but answers reads, and another server may lead.
 */
public final class JournalThread implements JournalQueue, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("disk");
    private static final int QUEUE = 1 << 14;

    private record Ahead(BackgroundFsync fsync, LongConsumer written, MachineBoot boot) {}

    private final Journal journal;
    private final LongConsumer durable;
    private final FatalExit fatalExit;
    private final LongSupplier nanoTime;
    private final FsyncStats stats;
    private final Thread thread;
    private final SpscArrayQueue<Object> queue = new SpscArrayQueue<>(QUEUE);
    private final JournalWriter writer;

    /** True while a thread takes items from the queue and writes the journal. */
    private final AtomicBoolean isTaken = new AtomicBoolean();

    /** Null if each group waits for its fsync. */
    private @Nullable Ahead ahead;

    /** The size of the group that the fsync in the background covers. */
    private int syncingRecords;

    private long syncingBytes;

    private volatile boolean isParked;
    private volatile boolean isClosing;
    private volatile boolean isDiskFull;

    /** The start of the current fsync; 0 if none is running. */
    private volatile long fsyncBegan;

    /** The arrival of the oldest record that no group has taken; 0 if there is none, or it came while a group was taken. */
    private volatile long waitingSince;

    private JournalTimes times = new JournalTimes();

    /**
     * @param journal used only by this thread from now on
     * @param durable receives, on the journal thread, the position up to which everything is durable
     * @param onFull runs on the journal thread, again and again while a record waits for space
     * @param warnNanos the duration from which an fsync is logged as slow
     */
    public JournalThread(
            Journal journal,
            JournalGrowth growth,
            LongConsumer durable,
            Runnable onFull,
            long warnNanos,
            FatalExit fatalExit) {
        this(journal, growth, durable, onFull, warnNanos, fatalExit, System::nanoTime);
    }

    JournalThread(
            Journal journal,
            JournalGrowth growth,
            LongConsumer durable,
            Runnable onFull,
            long warnNanos,
            FatalExit fatalExit,
            LongSupplier nanoTime) {
        this.journal = journal;
        this.writer = new JournalWriter(journal, queue, growth, onFull);
        this.nanoTime = nanoTime;
        this.durable = durable;
        this.stats = new FsyncStats(warnNanos, nanoTime);
        this.fatalExit = fatalExit;
        this.thread = new Thread(this::run, "synod-journal");
        thread.setDaemon(true);
    }

    /** Sets the history that records slow fsyncs, and the metrics of all fsyncs. Call it before {@link #start}. */
    public void reportTo(StallHistory notes, JournalTimes metrics) {
        stats.reportTo(notes, metrics);
        times = metrics;
    }

    /**
     * Returns the time since the start of the current fsync, in nanoseconds; 0 if none is running. Any thread may call
     * it.
     */
    public long runningFsyncNanos(long now) {
        long since = fsyncBegan;
        return since == 0 ? 0 : Math.max(0, now - since);
    }

    /** Returns true while a record waits for space. Any thread may call it. */
    public boolean isDiskFull() {
        return isDiskFull;
    }

    @Override
    public void onSnapshotBegun() {
        writer.onSnapshotBegun();
    }

    @Override
    public void onSnapshotEnded() {
        writer.onSnapshotEnded();
        LockSupport.unpark(thread);
    }

    /**
     * Lets the thread go on writing during each fsync. Call it before {@link #start}.
     *
     * @param written receives, on the journal thread, the position up to which the kernel has everything
     * @param boot is told of each such position first, and of a disk failure
     */
    public void writeAhead(LongConsumer written, MachineBoot boot) {
        LongConsumer witnessed = position -> {
            if (boot.onWritten(position)) {
                written.accept(position);
            }
        };
        ahead = new Ahead(new BackgroundFsync(nanoTime, () -> LockSupport.unpark(thread)), witnessed, boot);
    }

    /** Starts the thread. */
    public void start() {
        thread.start();
    }

    /** Adds a record. The next {@link #flush} wakes the thread. For the event loop only. */
    public void persist(JournalRecord record) {
        if (waitingSince == 0) {
            waitingSince = nanoTime.getAsLong();
        }
        times.onQueued();
        writer.persist(record);
    }

    @Override
    public void trimBelow(long position) {
        writer.trimBelow(position);
    }

    @Override
    public void flush() {
        writer.refill();
        // The records must be visible before isParked is read. Otherwise both threads could wait for each other.
        VarHandle.fullFence();
        if (isParked && !queue.isEmpty()) {
            LockSupport.unpark(thread);
        }
    }

    /**
     * Writes the waiting records on the event loop, which saves two thread switches. The loop does nothing else during
     * the fsync. Therefore this method works only if few records wait, no other thread is writing, and the disk is
     * usually fast. The next {@link #flush} passes the remaining records to the journal thread.
     *
     * @param listener receives the position up to which everything is durable
     * @return false if nothing was written
     */
    public boolean writeOnLoop(LongConsumer listener) {
        if (ahead != null || !writer.fitsLoop() || !isTaken.compareAndSet(false, true)) {
            return false;
        }
        long before = stats.fsyncs();
        guarded(() -> {
            int waiting = queue.size();
            long began = nanoTime.getAsLong();
            writer.appendOnLoop();
            force(listener, waiting, began);
        });
        boolean hasWritten = stats.fsyncs() > before;
        isTaken.set(false);
        return hasWritten;
    }

    /** Returns true if the thread waits for records. */
    boolean isIdle() {
        return thread.getState() == Thread.State.WAITING;
    }

    /** Returns the number and the durations of the fsyncs. */
    public FsyncStats stats() {
        return stats;
    }

    /** Writes the remaining records, calls fsync, and waits until the thread has ended. Not for the event loop. */
    @Override
    public void close() {
        isClosing = true;
        LockSupport.unpark(thread);
        boolean isInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        guarded(() -> {
            while (!isClosing || !queue.isEmpty() || isSyncing()) {
                if (hasWork() && isTaken.compareAndSet(false, true)) {
                    writeGroup();
                    isTaken.set(false);
                } else {
                    park();
                }
            }
            journal.close();
        });
        if (ahead != null) {
            ahead.fsync.close();
        }
    }

    private boolean isSyncing() {
        return ahead != null && ahead.fsync.isRunning();
    }

    private boolean hasWork() {
        return !queue.isEmpty() || (ahead != null && ahead.fsync.hasEnded());
    }

    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (DiskFailureException e) {
            if (ahead != null) {
                ahead.boot.onDiskFailure();
            }
            fatalExit.stop(
                    ExitCode.DISK,
                    "journal disk failed: " + e.getMessage() + (ahead == null ? ". No acknowledged write is lost" : "")
                            + ". Repair or replace the disk and start this server again",
                    e);
        } catch (Throwable e) {
            fatalExit.stop(ExitCode.UNEXPECTED, "writing the journal failed: " + e, e);
        }
    }

    private void park() {
        isParked = true;
        if (!hasWork() && (!isClosing || isSyncing())) {
            LockSupport.park(this);
        }
        isParked = false;
    }

    private void writeGroup() {
        while (true) {
            int waiting = queue.size();
            long began = nanoTime.getAsLong();
            if (ahead != null && ahead.fsync.hasEnded()) {
                endFsync(ahead.fsync.end());
            }
            boolean isWhole = writer.append(isClosing);
            if (ahead == null) {
                force(durable, waiting, began);
            } else {
                beginFsync(ahead, waiting, began);
            }
            boolean mustWait = writer.endGroup(isWhole);
            DiskFullException full = writer.fullDisk();
            if (isDiskFull && full == null) {
                isDiskFull = false;
                log.info("the disk has free space again: writing the journal");
            }
            if (isWhole) {
                return;
            }
            if (!mustWait) {
                continue;
            }
            if (full != null && isClosing) {
                throw full;
            }
            if (full != null && !isDiskFull) {
                isDiskFull = true;
                log.error(
                        "cannot write journal, disk full: {}. Free disk space; this server accepts no writes until then",
                        full.getMessage());
            }
            LockSupport.parkNanos(this, JournalWriter.RETRY_NANOS);
        }
    }

    /** Makes a group durable that was begun at the time {@code began}, with {@code waiting} items in the queue. */
    private void beginFsync(Ahead mode, int waiting, long began) {
        int records = writer.records();
        long bytes = writer.bytes();
        Runnable fsync = writer.writeAhead(mode.written);
        if (fsync != null) {
            syncingRecords = records;
            syncingBytes = bytes;
            waitingSince = 0;
            fsyncBegan = nanoTime.getAsLong();
            times.addGroup(waiting, fsyncBegan - began);
            mode.fsync.begin(fsync);
        }
    }

    private void endFsync(long nanos) {
        fsyncBegan = 0;
        stats.measure(nanos, syncingRecords, syncingBytes);
        writer.endFsync(durable);
    }

    private void force(LongConsumer listener, int waiting, long began) {
        if (writer.records() > 0) {
            long oldest = waitingSince;
            waitingSince = 0;
            long before = nanoTime.getAsLong();
            fsyncBegan = before;
            writer.force(position -> {
                fsyncBegan = 0;
                long nanos = nanoTime.getAsLong() - before;
                writer.onFsync(nanos);
                stats.measure(nanos, writer.records(), writer.bytes());
                times.addGroup(waiting, before - began);
                if (oldest != 0) {
                    times.addWait(began - oldest, before + nanos - oldest);
                }
                listener.accept(position);
            });
        }
    }
}
