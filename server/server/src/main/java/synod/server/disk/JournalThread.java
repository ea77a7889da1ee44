package synod.server.disk;

import java.lang.invoke.VarHandle;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jctools.queues.SpscArrayQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.DiskFailureException;
import synod.journal.DiskFullException;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.server.process.ExitCode;
import synod.server.process.FatalExit;
import synod.server.process.StallHistory;

/**
 * Thread that writes the journal. It appends all waiting records, calls fsync once, and reports the position up to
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
public final class JournalThread implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("disk");
    private static final int QUEUE = 1 << 14;
    private static final int LARGEST_GROUP = 1 << 14;

    /** The maximum number of records that the event loop writes itself. */
    private static final int SMALL_GROUP = 4;

    /** If an fsync usually takes this long, the event loop does not write the journal itself. */
    private static final long SLOW_NANOS = 1_000_000L;

    private static final long ROOM_POLL_NANOS = 100_000_000L;

    /** Request to trim the journal. It keeps its place among the records. */
    private record Trim(long belowPosition) {}

    /** The place of a snapshot among the records. The snapshot may wait for the records before it. */
    private record SnapshotStart(long number) {}

    private final Journal journal;
    private final LongConsumer durable;
    private final FatalExit fatalExit;
    private final LongSupplier nanoTime;
    private final FsyncStats stats;
    private final Thread thread;
    private final SpscArrayQueue<Object> queue = new SpscArrayQueue<>(QUEUE);
    private final ArrayDeque<Object> overflow = new ArrayDeque<>();

    /** True while a thread takes items from the queue and writes the journal. */
    private final AtomicBoolean isTaken = new AtomicBoolean();

    private volatile boolean isParked;
    private volatile boolean isClosing;

    /** The start of the current fsync; 0 if none is running. */
    private volatile long fsyncBegan;

    private JournalGrowth growth = new JournalGrowth();

    /** The last snapshot whose start the writer has passed, and the bytes that it has written since. */
    private long snapshot;

    private long bytesSinceSnapshot;

    /**
     * @param journal used only by this thread from now on
     * @param durable receives, on the journal thread, the position up to which everything is durable
     * @param warnNanos the duration from which an fsync is logged as slow
     */
    public JournalThread(Journal journal, LongConsumer durable, long warnNanos, FatalExit fatalExit) {
        this(journal, durable, warnNanos, fatalExit, System::nanoTime);
    }

    JournalThread(Journal journal, LongConsumer durable, long warnNanos, FatalExit fatalExit, LongSupplier nanoTime) {
        this.journal = journal;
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
    }

    /**
     * Returns the time since the start of the current fsync, in nanoseconds; 0 if none is running. Any thread may call
     * it.
     */
    public long runningFsyncNanos(long now) {
        long since = fsyncBegan;
        return since == 0 ? 0 : Math.max(0, now - since);
    }

    /** Sets the limit for the growth of the journal. Call it before {@link #start}. */
    public void limitBy(JournalGrowth limit) {
        growth = limit;
    }

    /** A snapshot begins after the records that were added so far. For the event loop only. */
    public void onSnapshotBegun() {
        offer(new SnapshotStart(growth.onSnapshotBegun()));
    }

    /** The snapshot was saved or given up. For the event loop only. */
    public void onSnapshotEnded() {
        growth.onSnapshotEnded();
        LockSupport.unpark(thread);
    }

    /** Starts the thread. */
    public void start() {
        thread.start();
    }

    /** Adds a record. The next {@link #flush} wakes the thread. For the event loop only. */
    public void persist(JournalRecord record) {
        offer(record);
        growth.onRecord(record.body().length());
    }

    /** Deletes the records below a position after the records added earlier are durable. For the event loop only. */
    public void trimBelow(long position) {
        offer(new Trim(position));
    }

    private void offer(Object item) {
        if (!overflow.isEmpty() || !queue.offer(item)) {
            overflow.addLast(item);
        }
    }

    /** Wakes the thread if records wait. The event loop calls it at the end of each turn. */
    public void flush() {
        Object next;
        while ((next = overflow.peekFirst()) != null && queue.offer(next)) {
            overflow.removeFirst();
        }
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
        int waiting = queue.size();
        if (waiting == 0
                || waiting > SMALL_GROUP
                || !overflow.isEmpty()
                || stats.usualFsyncNanos() >= SLOW_NANOS
                || !isTaken.compareAndSet(false, true)) {
            return false;
        }
        Group group = new Group();
        guarded(() -> {
            try {
                while (queue.peek() instanceof JournalRecord record && !growth.mustWait(snapshot, bytesSinceSnapshot)) {
                    journal.append(record);
                    count(record, group);
                    queue.poll();
                }
            } catch (DiskFullException e) {
                log.debug("cannot write on the loop, disk full", e);
            }
            force(group, listener);
        });
        isTaken.set(false);
        return group.written;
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
            while (!isClosing || !queue.isEmpty()) {
                if (!queue.isEmpty() && isTaken.compareAndSet(false, true)) {
                    writeGroup();
                    isTaken.set(false);
                } else {
                    park();
                }
            }
            journal.close();
        });
    }

    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (DiskFailureException e) {
            fatalExit.stop(
                    ExitCode.DISK,
                    "journal disk failed: " + e.getMessage() + ". No acknowledged write is lost. Repair or"
                            + " replace the disk and start this server again",
                    e);
        } catch (Throwable e) {
            fatalExit.stop(ExitCode.UNEXPECTED, "writing the journal failed: " + e, e);
        }
    }

    private void park() {
        isParked = true;
        if (queue.isEmpty() && !isClosing) {
            LockSupport.park(this);
        }
        isParked = false;
    }

    private void writeGroup() {
        Group group = new Group();
        Object item = queue.poll();
        for (int taken = 1; item != null; taken++) {
            if (item instanceof JournalRecord record) {
                awaitSnapshot(group);
                append(record, group);
            } else if (item instanceof Trim trim) {
                group.trimBelow = trim.belowPosition();
            } else if (item instanceof SnapshotStart start) {
                snapshot = start.number();
                bytesSinceSnapshot = 0;
            }
            item = taken < LARGEST_GROUP ? queue.poll() : null;
        }
        complete(group);
    }

    private void complete(Group group) {
        force(group, durable);
        // Trim after the fsync: the records that make the trim safe may be in this group.
        if (group.trimBelow >= 0) {
            journal.trimBelow(group.trimBelow);
            group.trimBelow = -1;
        }
    }

    private void awaitSnapshot(Group group) {
        while (growth.mustWait(snapshot, bytesSinceSnapshot) && !isClosing) {
            complete(group);
            LockSupport.parkNanos(this, ROOM_POLL_NANOS);
        }
    }

    private void count(JournalRecord record, Group group) {
        group.add(record);
        bytesSinceSnapshot += record.body().length() + JournalGrowth.RECORD_BYTES;
    }

    /** Records appended since the last fsync. */
    private static final class Group {
        int records;
        long bytes;
        boolean written;
        long trimBelow = -1;

        void add(JournalRecord record) {
            records++;
            bytes += record.body().length();
        }
    }

    private void append(JournalRecord record, Group group) {
        boolean isLogged = false;
        while (true) {
            try {
                journal.append(record);
                break;
            } catch (DiskFullException e) {
                if (group.trimBelow >= 0) {
                    // The trim may free the space.
                    complete(group);
                    continue;
                }
                if (isClosing) {
                    throw e;
                }
                if (!isLogged) {
                    isLogged = true;
                    log.error(
                            "cannot write journal, disk full: {}. Free disk space; this server accepts no writes until then",
                            e.getMessage());
                    // Make the earlier records durable now, without waiting for free space.
                    force(group, durable);
                }
                LockSupport.parkNanos(this, ROOM_POLL_NANOS);
            }
        }
        if (isLogged) {
            log.info("the disk has free space again: writing the journal");
        }
        count(record, group);
    }

    private void force(Group group, LongConsumer listener) {
        if (group.records > 0) {
            long before = nanoTime.getAsLong();
            fsyncBegan = before;
            journal.force(position -> {
                fsyncBegan = 0;
                stats.measure(nanoTime.getAsLong() - before, group.records, group.bytes);
                listener.accept(position);
            });
            group.records = 0;
            group.bytes = 0;
            group.written = true;
        }
    }
}
