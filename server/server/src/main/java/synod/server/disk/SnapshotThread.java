package synod.server.disk;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.DiskFailureException;
import synod.journal.DiskFullException;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.catchup.JournalRead;
import synod.replica.disk.SnapshotEvents;
import synod.replica.disk.SnapshotWork;
import synod.replica.snapshot.SnapshotTransfers;
import synod.server.process.ExitCode;
import synod.server.process.FatalExit;
import synod.server.process.RateLimitedLog;
import synod.snapshot.SnapshotInfo;

/**
 * Thread that owns the snapshot files. It writes snapshots of this server, reads parts of them for peers and backups,
 * and stores parts that are fetched from a peer. It also reads chosen values from the journal.
 *
 * <p>The queue has no limit of its own. It stays short: the replica has only a few blocks in progress, and each peer
 * and each backup asks for a limited number of parts at a time.
 *
 * <p>Never interrupt this thread, because an interrupt during file I/O closes the file. If the disk is full, the thread
 * deletes the unfinished snapshot and continues. Any other failed write ends the process.
 */
public final class SnapshotThread implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("disk");

    private final SnapshotTransfers transfers;
    private final SnapshotWork work;
    private final FatalExit fatalExit;
    private final Thread thread;
    private final LinkedBlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();

    private boolean isClosing;

    /** @param transfers used only by this thread from now on */
    public SnapshotThread(
            SnapshotTransfers transfers, SnapshotEvents events, Runnable syncHistory, FatalExit fatalExit) {
        this.transfers = transfers;
        this.work = new SnapshotWork(transfers, events, new LoggedProblems(), syncHistory);
        this.fatalExit = fatalExit;
        this.thread = new Thread(this::run, "synod-snapshot");
        thread.setDaemon(true);
    }

    public void start() {
        thread.start();
    }

    public void begin(SnapshotInfo info) {
        queue.add(() -> work.begin(info));
    }

    public void write(Bytes block) {
        queue.add(() -> work.write(block));
    }

    public void commit() {
        queue.add(work::commit);
    }

    public void abort() {
        queue.add(work::abort);
    }

    public void readChunk(NodeId forPeer, long slot, long offset, int max) {
        queue.add(() -> work.readChunk(forPeer, slot, offset, max));
    }

    /**
     * Reads a part of a snapshot.
     *
     * @param reader the reader, for a log line
     * @param then receives the part on this thread; the part is empty if the snapshot does not exist or cannot be read
     */
    public void readChunk(String reader, long slot, long offset, int max, Consumer<SnapshotTransfers.Chunk> then) {
        queue.add(() -> then.accept(work.read(reader, slot, offset, max)));
    }

    /**
     * Keeps the file of a snapshot until {@link #release}.
     *
     * @param then receives its length on this thread; 0 if the snapshot no longer exists
     */
    public void hold(long slot, LongConsumer then) {
        queue.add(() -> then.accept(work.hold(slot)));
    }

    /** Ends one {@link #hold}. */
    public void release(long slot) {
        queue.add(() -> work.release(slot));
    }

    public void readJournal(NodeId reader, JournalRead read) {
        queue.add(() -> work.readJournal(reader, read));
    }

    public void releaseFiles(NodeId reader) {
        queue.add(() -> work.releaseFiles(reader));
    }

    public void markWrongState(long slot) {
        queue.add(() -> transfers.markWrongState(slot));
    }

    public void storeChunk(long slot, long offset, long total, Bytes bytes) {
        queue.add(() -> work.storeChunk(slot, offset, total, bytes));
    }

    private static final class LoggedProblems implements SnapshotWork.Problems {
        /** A growing journal asks for a snapshot several times a second. */
        private final RateLimitedLog fullLines = new RateLimitedLog(TimeUnit.MINUTES.toNanos(1));

        @Override
        public void onDamaged(String snapshot) {
            log.error("ignored a damaged snapshot: {}", snapshot);
        }

        @Override
        public void onFull(DiskFullException cause) {
            if (fullLines.allows("", System.nanoTime()) >= 0) {
                log.error(
                        "cannot write snapshot, disk full: {}. Free disk space; the journal keeps growing until then",
                        cause.getMessage());
            }
        }

        @Override
        public void onUnreadable(String reader, DiskFailureException cause) {
            log.warn("cannot read a snapshot or the journal for {}: {}", reader, cause.getMessage());
        }
    }

    private void run() {
        try {
            while (!isClosing) {
                work.unlessFull(take());
            }
        } catch (DiskFailureException e) {
            fatalExit.stop(
                    ExitCode.DISK,
                    "snapshot disk failed: " + e.getMessage()
                            + ". Repair or replace the disk and start this server again",
                    e);
        } catch (Throwable e) {
            fatalExit.stop(ExitCode.UNEXPECTED, "snapshot thread failed: " + e, e);
        }
    }

    private Runnable take() {
        while (true) {
            try {
                return queue.take();
            } catch (InterruptedException e) {
                // Continue: ending the thread would leave the files open.
                log.debug("the snapshot thread was interrupted", e);
            }
        }
    }

    /**
     * Finishes the earlier tasks, deletes an unfinished snapshot, and waits until the thread has ended. Not for the
     * event loop.
     */
    @Override
    public void close() {
        queue.add(() -> {
            work.abort();
            isClosing = true;
        });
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
}
