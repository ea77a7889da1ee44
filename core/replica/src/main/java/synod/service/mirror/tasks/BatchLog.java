package synod.service.mirror.tasks;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.InvariantViolationException;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.Position;

/** A change log or relay log: consecutive batches in {@link BatchFiles}, and the newest ones in memory. No method waits for the disk. */
final class BatchLog {
    /** Nobody waits for the files of a change log, so it has few and long writes. */
    private static final int BATCHES_PER_WRITE = 15;

    private static final long CHANGES_WRITE_NANOS = 5 * TaskContext.SECOND;
    private static final long RELAY_WRITE_NANOS = 100 * TaskContext.MILLISECOND;

    private final TaskContext context;
    private final MirrorPort.Folder folder;
    private final BatchFiles files;

    /** The newest batches, by their last zxid. They include all that are not written yet. */
    private final TreeMap<Long, ChangeBatch> recent = new TreeMap<>();

    private BatchFiles.Extent extent = BatchFiles.Extent.EMPTY;
    private Position last = Position.NONE;
    private long writtenZxid = -1;
    private long recentBytes;
    private long unwrittenBytes;
    private long extraBytes;
    private long writtenAt;
    private int writes;
    private int restarts;
    private boolean mustDelete;
    private boolean isOpen;
    private boolean keepsWritten = true;

    BatchLog(TaskContext context, MirrorPort.Folder folder, long generation) {
        this.context = context;
        this.folder = folder;
        this.files = new BatchFiles(generation, context.settings);
        this.writtenAt = context.now - TaskContext.SECOND;
    }

    private boolean isRelay() {
        return folder == MirrorPort.Folder.RELAY;
    }

    /** Returns true when the content of the files is known. */
    boolean isOpen() {
        return isOpen;
    }

    /** Returns the position after the last batch. */
    Position last() {
        return last;
    }

    /** Returns the position before the first batch. */
    Position first() {
        Position inMemory =
                recent.isEmpty() ? last : recent.firstEntry().getValue().from();
        return extent.last().isBefore(inMemory) || inMemory.isBefore(extent.first()) ? inMemory : extent.first();
    }

    long bytes() {
        return extent.bytes() + unwrittenBytes;
    }

    @Nullable
    String error() {
        return extent.error();
    }

    /** Returns true if a relay log should get no more batches for now. */
    boolean isFull() {
        return bytes() >= context.settings.maxBytes() || unwrittenBytes >= context.settings.windowBytes();
    }

    /** Keeps a window of written batches in memory, or none. Without a reader they only add work for the garbage collector. */
    void setKeepsWritten(boolean keeps) {
        keepsWritten = keeps;
    }

    /** Sets the position of a new change log. Its files may end earlier or later. */
    void continueAt(Position position) {
        last = position;
    }

    /** Deletes everything. The next batch begins at this position. */
    void restart(Position position) {
        recent.clear();
        extent = BatchFiles.Extent.EMPTY;
        last = position;
        writtenZxid = -1;
        recentBytes = 0;
        unwrittenBytes = 0;
        restarts++;
        mustDelete = true;
    }

    /** Raises the limit of the unwritten batches for one transaction, because the disk gets no turn between its entries. */
    void makeRoom(long bytes) {
        extraBytes = Math.max(extraBytes, bytes);
    }

    void append(ChangeBatch batch) {
        if (batch.from().zxid() != last.zxid()) {
            throw new InvariantViolationException("a batch from " + batch.from() + " follows " + last);
        }
        recent.put(batch.to().zxid(), batch);
        last = batch.to();
        recentBytes += batch.bytes();
        unwrittenBytes += batch.bytes();
        // One batch can be longer than the limit.
        while (!isRelay() && unwrittenBytes > Math.max(batch.bytes(), context.settings.unwrittenBytes() + extraBytes)) {
            onWritten(recent.higherKey(writtenZxid));
        }
    }

    private void onWritten(long zxid) {
        if (zxid > writtenZxid) {
            recent.subMap(writtenZxid, false, zxid, true).values().forEach(batch -> unwrittenBytes -= batch.bytes());
            writtenZxid = zxid;
        }
        long keptBytes = keepsWritten ? Math.min(context.settings.windowBytes(), context.settings.unwrittenBytes()) : 0;
        while (recentBytes > keptBytes && recent.firstKey() <= writtenZxid) {
            recentBytes -= recent.pollFirstEntry().getValue().bytes();
        }
    }

    /** Returns true if so many bytes wait for the disk that the next step writes them. */
    boolean hasFullWrite() {
        long batch = context.settings.batchBytes();
        // The limits of the files are checked only between writes, so a write must be shorter than a segment.
        long ofChanges = Math.min(BATCHES_PER_WRITE * batch, 3L * context.settings.segmentBytes() / 4);
        // New batches need room while a write runs.
        ofChanges = Math.min(ofChanges, context.settings.unwrittenBytes() / 4);
        return unwrittenBytes >= (isRelay() ? batch : ofChanges) && error() == null;
    }

    /** Writes to the disk if it is time. The entries after {@code neededZxid} should stay. */
    void step(long neededZxid) {
        long usual = isRelay() ? RELAY_WRITE_NANOS : CHANGES_WRITE_NANOS;
        long interval = isOpen && unwrittenBytes > 0 && error() == null ? usual : TaskContext.SECOND;
        boolean isDue = context.now - writtenAt >= interval || hasFullWrite();
        if (writes == 0 && isDue) {
            write(neededZxid, isRelay() && unwrittenBytes > 0);
        } else if (writes == 0 && unwrittenBytes > 0) {
            context.wake(writtenAt + interval - context.now);
        }
    }

    /** Writes all batches to the disk, unless it is stalled. */
    void write(long neededZxid, boolean withFsync) {
        if (writes > 1) {
            return;
        }
        List<ChangeBatch> batches =
                List.copyOf(recent.tailMap(writtenZxid, false).values());
        BatchFiles.Retention retention = new BatchFiles.Retention(neededZxid, !isRelay(), context.wallMillis);
        boolean deletes = mustDelete;
        int restartsBefore = restarts;
        long end = last.zxid();
        writes++;
        writtenAt = context.now;
        context.onDisk(folder, disk -> files.write(disk, batches, retention, deletes, withFsync), result -> {
            writes--;
            if (restartsBefore == restarts) {
                onExtent(result, end);
            }
        });
    }

    private void onExtent(BatchFiles.Extent result, long end) {
        if (result.error() != null && error() == null) {
            context.warn("cannot write the " + (isRelay() ? "relay" : "change") + " log: " + result.error()
                    + ". Free some space or check the disk; the server tries again every second");
        }
        extent = result;
        if (result.error() == null) {
            mustDelete = false;
            onWritten(end);
            extraBytes = Math.min(extraBytes, unwrittenBytes);
        }
        if (!isOpen && last.isNone()) {
            last = result.last();
        }
        isOpen = true;
    }

    /** Returns the batch with the entry after a zxid, if it is in memory. */
    @Nullable
    ChangeBatch recent(long after) {
        Map.Entry<Long, ChangeBatch> next = recent.higherEntry(after);
        return next != null && next.getValue().from().zxid() <= after ? next.getValue() : null;
    }

    /** Reads some batches, from the one with the entry after a zxid. {@code then} receives none if that entry is lost. */
    void read(long after, Consumer<List<ChangeBatch>> then) {
        ChangeBatch batch = recent(after);
        if (batch != null) {
            context.later(() -> then.accept(List.of(batch)));
        } else {
            context.onDisk(folder, disk -> files.read(disk, after), then);
        }
    }
}
