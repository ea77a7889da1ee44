package synod.server.disk;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.DiskFailureException;
import synod.service.zookeeper.history.HistoryBlock;
import synod.service.zookeeper.history.HistoryLog;
import synod.service.zookeeper.history.HistorySink;
import synod.service.zookeeper.history.Reach;

/**
 * Thread that owns the files of the history of znodes. A failure of these files costs the history, and never ends the process.
 *
 * <p>The queue has a fixed size. If it is full, the event loop waits, because one lost block ends the whole history. This thread
 * runs no fsync for a block, so the wait is short. If it makes no progress for half a second, the block is lost.
 */
final class HistoryThread implements HistorySink, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("disk");

    /** The wait has many steps, so that a pause of the whole process counts only once. */
    private static final int WAITS = 50;

    private static final int WAIT_MILLIS = 10;
    private static final int BLOCK_OVERHEAD_BYTES = 256;

    /** After its work the thread lets further blocks gather. To wake it for each one would cost the event loop a system call. */
    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

    private static final long PRUNE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int ANSWER_SECONDS = 30;

    private final HistoryLog files;
    private final LongSupplier limitBytes;
    private final LongSupplier wallMillis;
    private final int queueBytes;
    private final Semaphore room;
    private final LinkedBlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
    private final Thread thread = new Thread(this::run, "synod-history-log");
    private final AtomicLong gaps = new AtomicLong();

    /** The reach of the last task in the queue, if that is a restart which has not begun. For the event loop only. */
    private AtomicReference<@Nullable Reach> lastRestart = new AtomicReference<>();

    private volatile boolean isStalled;
    private volatile Reach reach;
    private volatile long bytes;
    private volatile long purgedZxid;
    private long warnedNanos = System.nanoTime() - WARNING_NANOS;
    private boolean isClosing;

    /** @param limitBytes returns the present limit for all files */
    HistoryThread(HistoryLog files, int queueBytes, LongSupplier limitBytes, LongSupplier wallMillis) {
        this.files = files;
        this.limitBytes = limitBytes;
        this.wallMillis = wallMillis;
        this.queueBytes = queueBytes;
        this.room = new Semaphore(queueBytes);
        this.reach = files.reach();
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    @Override
    public void resume(long zxid, long digest, long nowMillis) {
        lastRestart = new AtomicReference<>();
        queue.add(() -> write(zxid, () -> files.resume(zxid, digest, nowMillis)));
    }

    @Override
    public boolean append(HistoryBlock block) {
        int size = Math.min(
                queueBytes, block.changes().array().length + block.values().heldBytes() + BLOCK_OVERHEAD_BYTES);
        if (room.availablePermits() - size < queueBytes / 4 * 3) {
            LockSupport.unpark(thread);
        }
        if (!room.tryAcquire(size) && !awaitRoom(size)) {
            return false;
        }
        lastRestart = new AtomicReference<>();
        queue.add(() -> {
            write(block.lastZxid(), () -> files.append(block, wallMillis.getAsLong()));
            room.release(size);
        });
        return true;
    }

    private boolean awaitRoom(int size) {
        try {
            for (int i = 0; i < WAITS && !isStalled; i++) {
                int before = room.availablePermits();
                if (room.tryAcquire(size, WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
                    return true;
                }
                i = room.availablePermits() > before ? 0 : i;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        isStalled = true;
        return false;
    }

    @Override
    public void restart(Reach next) {
        // A disk that hangs must not fill the queue with restarts.
        if (lastRestart.getAndUpdate(waiting -> waiting == null ? null : next) == null) {
            AtomicReference<@Nullable Reach> newest = new AtomicReference<>(next);
            lastRestart = newest;
            queue.add(() -> {
                Reach taken = newest.getAndSet(null);
                if (taken != null) {
                    write(taken.zxid(), () -> files.restart(taken));
                }
            });
        }
    }

    /** Restarts the log, and reports the result. For the event loop only. */
    CompletableFuture<Boolean> restartNow(Reach next) {
        lastRestart = new AtomicReference<>();
        return submit(open -> {
            open.restart(next);
            return true;
        });
    }

    /** Runs work on this thread, after all earlier blocks. */
    <T> CompletableFuture<T> submit(Function<HistoryLog, T> work) {
        return CompletableFuture.supplyAsync(
                () -> {
                    T result = work.apply(files);
                    // Whoever waits for a purge or a start relies on it at once.
                    purgedZxid = files.purgedZxid();
                    return result;
                },
                queue::add);
    }

    /**
     * Waits for the result of {@link #submit}. Not for the event loop.
     *
     * @throws DiskFailureException if the work has failed, or takes too long
     */
    static <T> T await(CompletableFuture<T> result) {
        try {
            return result.get(ANSWER_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new DiskFailureException(String.valueOf(e.getMessage()), e);
        } catch (TimeoutException e) {
            throw new DiskFailureException("the disk of the history does not answer", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DiskFailureException("interrupted while waiting for the history", e);
        }
    }

    private void write(long zxid, Runnable step) {
        Reach before = files.reach();
        try {
            step.run();
        } catch (RuntimeException e) {
            // Whatever the cause is, the thread must continue: each snapshot waits for it.
            warn("cannot write the history of znodes: " + e + ". It begins again");
            try {
                files.restart(new Reach(Math.max(zxid, before.zxid()), wallMillis.getAsLong(), Reach.Limit.DISK));
            } catch (DiskFailureException again) {
                log.debug("cannot delete the history of znodes", again);
            }
        }
        Reach after = files.reach();
        if (after.limit().isGap() && after.zxid() != before.zxid()) {
            gaps.incrementAndGet();
            warn("the history of znodes begins again at zxid 0x" + Long.toHexString(after.zxid()) + ": "
                    + after.limit().reason() + ". Other servers can still have the earlier changes");
        }
    }

    private void warn(String line) {
        if (System.nanoTime() - warnedNanos >= WARNING_NANOS) {
            warnedNanos = System.nanoTime();
            log.warn("{}", line);
        }
    }

    private void run() {
        long prunedNanos = System.nanoTime();
        while (!isClosing) {
            Runnable task = null;
            try {
                task = queue.poll(PRUNE_NANOS, TimeUnit.NANOSECONDS);
                if (task != null) {
                    task.run();
                }
            } catch (InterruptedException e) {
                // Continue: ending the thread would leave the files open.
                log.debug("the thread of the history was interrupted", e);
            }
            isStalled = false;
            if (!isClosing && System.nanoTime() - prunedNanos >= PRUNE_NANOS) {
                prunedNanos = System.nanoTime();
                write(files.lastZxid(), () -> {
                    files.prune(limitBytes.getAsLong(), wallMillis.getAsLong());
                    files.flush();
                });
            }
            reach = files.reach();
            bytes = files.bytes();
            purgedZxid = files.purgedZxid();
            if (task != null && queue.isEmpty()) {
                LockSupport.parkNanos(this, GATHER_NANOS);
            }
        }
    }

    Reach reach() {
        return reach;
    }

    long purgedZxid() {
        return purgedZxid;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the number of gaps since the start. */
    long gaps() {
        return gaps.get();
    }

    /** Finishes the earlier tasks, and closes the files. Not for the event loop. */
    @Override
    public void close() {
        await(submit(open -> {
            isClosing = true;
            open.close();
            return true;
        }));
    }
}
