package synod.service.zookeeper.history;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;
import synod.kernel.Bytes;

/**
 * The files of a history. All calls block. Not thread-safe.
 *
 * <p>A block can wait in a buffer until the next checkpoint or {@link #flush}, and needs no fsync. A start cuts the log at the checkpoint of the loaded snapshot, and the replay of the journal records the
 * rest again. Without that checkpoint, the changes do not lead to the state of the server, and the history begins anew.
 *
 * <p>At the size limit, the oldest file becomes the newest one, because to overwrite a file costs the system much less than to grow one.
 * Only the newest file can have such old content after its blocks.
 *
 * <p>After a {@link DiskFailureException}, the caller must {@link #restart} the log.
 */
public final class HistoryLog implements AutoCloseable {
    private static final String PREFIX = "changes-";

    /** A file expires as a whole. So it has the changes of at most this time, or of a share of a long kept time. */
    private static final long FILE_MILLIS = 600_000;

    private static final long NO_JOURNAL = 0;
    private static final long NO_CHECKPOINT = Long.MAX_VALUE;
    private static final int FILES_IN_TIME = 144;
    private static final int FILES_IN_SIZE = 16;
    private static final long MAX_FILE_BYTES = 64 << 20;

    /**
     * The folder of a history.
     *
     * @param reader opens a file without creating it, for any thread
     */
    public record Folder(Disk disk, Function<String, DiskFile> reader, Compressor compressor) {}

    /** One file. */
    private static final class Segment {
        final String name;
        final BlockHeader first;
        long bytes;
        long lastMillis;
        boolean isDurable = true;

        /** The length of the file that this one overwrites, and the time of its first change; 0 if no old content is left. */
        long oldBytes;

        long oldMillis;

        Segment(BlockHeader first) {
            this.name =
                    PREFIX + Long.toHexString(Long.MIN_VALUE | first.number()).substring(1);
            this.first = first;
        }
    }

    private final Folder folder;
    private final Disk disk;
    private final long keepMillis;
    private final ArrayDeque<Segment> segments = new ArrayDeque<>();
    private final byte[] merged = new byte[HistoryRecorder.BLOCK_BYTES / 4 * 5];
    private long maxBytes;
    private long bytes;
    private long journal;
    private @Nullable Appender open;

    /** All files share it, because direct memory is freed late. */
    private ByteBuffer writeBuffer = ByteBuffer.allocate(0);

    private Reach reach = new Reach(0, 0, Reach.Limit.START);

    private long purgedZxid;

    /** True until the history of this journal has had its first state. */
    private boolean isNew = true;

    // The end of the log, which is unknown until a resume or a restart.
    private boolean isResumed;
    private long nextNumber;
    private long lastZxid;
    private long lastMillis;

    /** The number of the last block with a checkpoint, while the log has that block. */
    private long lastCheckpoint = NO_CHECKPOINT;

    public HistoryLog(Folder folder, long keepMillis, long maxBytes) {
        this.folder = folder;
        this.disk = folder.disk();
        this.keepMillis = keepMillis;
        this.maxBytes = maxBytes;
    }

    /** Returns true if a folder has never had a history, or only the part of a conversion. */
    public static boolean isUnused(Disk disk) {
        return !disk.exists(ReachFile.NAME) || ReachFile.read(disk, ReachFile.NAME, NO_JOURNAL) != null;
    }

    /** Begins an empty log before the journal is open, for a conversion. {@link #resume} must follow, and {@link #adopt} at the end. */
    public void openWithoutJournal(long nowMillis) {
        disk.delete(ReachFile.NAME);
        open(NO_JOURNAL, nowMillis);
    }

    /** Makes the log of a conversion durable, as that of a journal. */
    public void adopt(long journalIdentity) {
        fsync().run();
        journal = journalIdentity;
        if (isNew) {
            disk.delete(ReachFile.NAME);
        } else {
            ReachFile.write(disk, ReachFile.NAME, journal, reach);
        }
    }

    /**
     * Finds the files, and deletes those of another journal. {@link #resume} must follow.
     *
     * @param journalIdentity the identity of the journal of the server
     */
    public void open(long journalIdentity, long nowMillis) {
        // The resume would cut the blocks after the last checkpoint.
        closeWithoutFlush();
        segments.clear();
        bytes = 0;
        journal = journalIdentity;
        Reach stored = ReachFile.read(disk, ReachFile.NAME, journal);
        isNew = stored == null;
        isResumed = false;
        reach = stored == null ? new Reach(0, nowMillis, Reach.Limit.START) : stored;
        Reach purge = ReachFile.read(disk, ReachFile.PURGE, journal);
        purgedZxid = purge == null ? 0 : purge.zxid();
        if (reach.limit() == Reach.Limit.PURGE && reach.zxid() > purgedZxid) {
            // Release 0.4.0 writes only the reach.
            keepPurge(reach);
        }
        for (String name : names()) {
            find(name, nowMillis);
        }
        BlockHeader oldest = segments.isEmpty() ? null : segments.getFirst().first;
        if (oldest != null && oldest.previousZxid() >= reach.zxid()) {
            Reach.Limit limit = oldest.previousZxid() == reach.zxid() ? reach.limit() : Reach.Limit.SIZE;
            reach = new Reach(oldest.previousZxid(), oldest.previousMillis(), limit);
        }
    }

    private List<String> names() {
        return disk.list().stream().filter(name -> name.startsWith(PREFIX)).toList();
    }

    private void find(String name, long nowMillis) {
        try (DiskFile file = disk.open(name)) {
            BlockHeader first = isNew ? null : BlockHeader.at(file, 0);
            Segment segment = first == null ? null : new Segment(first);
            if (segment != null && segment.name.equals(name)) {
                if (!segments.isEmpty()) {
                    segments.getLast().lastMillis = Math.min(nowMillis, segment.first.previousMillis());
                }
                segment.bytes = file.size();
                segment.lastMillis = nowMillis;
                bytes += segment.bytes;
                segments.addLast(segment);
                return;
            }
        }
        disk.delete(name);
    }

    /** Continues the log at a state that the server has loaded. */
    public void resume(long zxid, long digest, long nowMillis) {
        close();
        while (!segments.isEmpty() && !cutAtCheckpoint(segments.getLast(), zxid, digest, nowMillis)) {
            delete(segments.removeLast());
        }
        if (!segments.isEmpty()) {
            disk.fsyncDirectory();
        } else if (isNew) {
            restart(new Reach(zxid, nowMillis, Reach.Limit.START));
        } else {
            // The journal has all changes after an older state.
            restart(zxid <= reach.zxid() ? reach : new Reach(zxid, nowMillis, Reach.Limit.COPY));
        }
    }

    private boolean cutAtCheckpoint(Segment segment, long zxid, long digest, long nowMillis) {
        if (segment.first.previousZxid() > zxid) {
            return false;
        }
        try (DiskFile file = disk.open(segment.name)) {
            long end = 0;
            long number = segment.first.number();
            // Old content can follow the blocks.
            for (BlockHeader block = segment.first;
                    block != null && block.number() == number++;
                    block = BlockHeader.at(file, end)) {
                end += block.frameBytes();
                boolean isState = block.lastZxid() == zxid
                        && block.checkpoint().isPresent()
                        && block.checkpoint().getAsLong() == digest;
                if (isState && end <= segment.bytes) {
                    file.truncate(end);
                    file.fsync();
                    bytes -= segment.bytes - end;
                    segment.bytes = end;
                    segment.oldBytes = 0;
                    segment.lastMillis = Math.min(nowMillis, block.lastMillis());
                    continueAfter(block);
                    return true;
                }
            }
        }
        return false;
    }

    private void continueAfter(BlockHeader block) {
        isResumed = true;
        nextNumber = block.number() + 1;
        lastCheckpoint = block.checkpoint().isPresent() ? block.number() : lastCheckpoint;
        lastZxid = block.lastZxid();
        lastMillis = block.lastMillis();
    }

    /** Deletes all changes durably. The history then begins at a reach, also if this call fails. */
    public void restart(Reach next) {
        reach = next;
        isNew = false;
        isResumed = true;
        lastCheckpoint = NO_CHECKPOINT;
        lastZxid = next.zxid();
        lastMillis = next.millis();
        segments.clear();
        bytes = 0;
        closeWithoutFlush();
        names().forEach(disk::delete);
        ReachFile.write(disk, ReachFile.NAME, journal, next);
        // A mirror that starts over can use the purged zxids again.
        if (next.limit() == Reach.Limit.PURGE || (next.limit() == Reach.Limit.COPY && next.zxid() < purgedZxid)) {
            keepPurge(next);
        }
    }

    private void keepPurge(Reach purge) {
        purgedZxid = purge.zxid();
        ReachFile.write(disk, ReachFile.PURGE, journal, purge);
    }

    /** Returns the zxid up to which an admin has purged the changes, even if the reach has moved on since; 0 for none. */
    public long purgedZxid() {
        return purgedZxid;
    }

    /** Appends a block, and deletes the files that exceed the limits. */
    public void append(HistoryBlock block, long nowMillis) {
        boolean hasChanges = block.changes().length() > 0;
        if (block.lastZxid() < reach.zxid()) {
            return;
        }
        if (segments.isEmpty() && hasChanges && block.firstMillis() < lastMillis) {
            // A replay shows that the first state is older than the start of the server.
            lastMillis = block.firstMillis();
            reach = new Reach(reach.zxid(), lastMillis, reach.limit());
        }
        Bytes plain = block.values().merge(block.changes(), merged);
        Bytes stored = folder.compressor().compress(plain);
        BlockHeader header = new BlockHeader(
                nextNumber,
                lastZxid,
                lastMillis,
                block.lastZxid(),
                hasChanges ? block.lastMillis() : lastMillis,
                block.checkpoint(),
                plain.length(),
                stored.length(),
                BlockHeader.checksum(stored));
        if (segments.isEmpty() || isFull(segments.getLast(), header)) {
            beginFile(new Segment(header));
        }
        Segment segment = segments.getLast();
        header.frame(stored).forEach(appenderOf(segment)::append);
        if (block.checkpoint().isPresent()) {
            flush();
        }
        segment.bytes += header.frameBytes();
        // A leader with a wrong clock must not keep a file for ever.
        segment.lastMillis = Math.min(nowMillis, header.lastMillis());
        segment.isDurable = false;
        bytes += header.frameBytes();
        continueAfter(header);
        prune(maxBytes, nowMillis);
    }

    private Appender appenderOf(Segment newest) {
        Appender appender = open;
        if (appender == null) {
            DiskFile file = disk.open(newest.name);
            int length = Appender.bufferBytes(fileBytes());
            writeBuffer = writeBuffer.capacity() == length ? writeBuffer : file.newBuffer(length);
            appender = new Appender(file, writeBuffer, newest.bytes, newest.oldBytes);
            open = appender;
        }
        return appender;
    }

    /** Writes the blocks that wait in the buffer. */
    public void flush() {
        if (open != null) {
            open.flush();
        }
    }

    private void beginFile(Segment next) {
        cutOldContent();
        close();
        if (segments.size() > 1 && bytes + fileBytes() > maxBytes) {
            Segment oldest = removeOldest();
            disk.rename(oldest.name, next.name);
            next.oldBytes = oldest.bytes;
            next.oldMillis = Math.min(oldest.first.lastMillis(), oldest.lastMillis);
        }
        segments.addLast(next);
    }

    private void cutOldContent() {
        Segment newest = segments.peekLast();
        if (newest != null && newest.oldBytes > newest.bytes) {
            close();
            try (DiskFile file = disk.open(newest.name)) {
                file.truncate(newest.bytes);
            }
            newest.oldBytes = 0;
            newest.isDurable = false;
        }
    }

    private long fileBytes() {
        return Math.min(MAX_FILE_BYTES, maxBytes / FILES_IN_SIZE);
    }

    private boolean isFull(Segment segment, BlockHeader next) {
        return segment.bytes >= fileBytes()
                || Math.abs(next.lastMillis() - segment.first.lastMillis())
                        > Math.max(FILE_MILLIS, keepMillis / FILES_IN_TIME);
    }

    /** Sets the limit for all files, and deletes those that are too old or have no room. */
    public void prune(long limitBytes, long nowMillis) {
        maxBytes = limitBytes;
        Segment newest = segments.peekLast();
        if (newest != null && (bytes() > maxBytes || newest.oldMillis < nowMillis - keepMillis)) {
            cutOldContent();
        }
        while (isResumed
                && !segments.isEmpty()
                && (bytes > maxBytes || segments.getFirst().lastMillis < nowMillis - keepMillis)) {
            if (segments.size() == 1) {
                restart(new Reach(lastZxid, Math.min(nowMillis, lastMillis), Reach.Limit.SIZE));
            } else {
                disk.delete(removeOldest().name);
            }
        }
        if (isResumed && !segments.isEmpty() && segments.getFirst().first.number() > lastCheckpoint) {
            // A crash can take all remaining files. The next start would then mistake the missing checkpoint for a gap.
            lastCheckpoint = NO_CHECKPOINT;
            ReachFile.write(disk, ReachFile.NAME, journal, reach);
        }
    }

    /** Takes the oldest of several files out of the log. */
    private Segment removeOldest() {
        Segment removed = segments.removeFirst();
        bytes -= removed.bytes;
        BlockHeader oldest = segments.getFirst().first;
        reach = new Reach(Math.max(reach.zxid(), oldest.previousZxid()), oldest.previousMillis(), Reach.Limit.SIZE);
        return removed;
    }

    private void delete(Segment segment) {
        bytes -= segment.bytes;
        disk.delete(segment.name);
    }

    /** Returns the work that makes all blocks durable. Another thread may run it, so that new blocks need not wait. */
    public Runnable fsync() {
        flush();
        List<String> names = new ArrayList<>();
        for (Segment segment : segments) {
            if (!segment.isDurable) {
                names.add(segment.name);
                segment.isDurable = true;
            }
        }
        return () -> {
            names.forEach(this::fsyncUnlessPruned);
            if (!names.isEmpty()) {
                disk.fsyncDirectory();
            }
        };
    }

    private void fsyncUnlessPruned(String name) {
        try (DiskFile file = folder.reader().apply(name)) {
            file.fsync();
        } catch (DiskFailureException e) {
            if (disk.exists(name)) {
                throw e;
            }
        }
    }

    /** Returns the oldest state, without regard to the kept time. */
    public Reach reach() {
        return reach;
    }

    /** Returns the zxid at the end of the log. */
    public long lastZxid() {
        return lastZxid;
    }

    /** Returns the length of all files. */
    public long bytes() {
        Segment newest = segments.peekLast();
        return newest == null ? bytes : bytes + Math.max(0, newest.oldBytes - newest.bytes);
    }

    /**
     * Returns the present blocks, for any thread.
     *
     * @param zxid the zxid of the state when the recorder passed on its last block
     */
    public HistoryView view(long zxid, long nowMillis) {
        flush();
        return new HistoryView(
                folder,
                segments.stream()
                        .map(segment -> new HistoryView.Part(segment.name, segment.bytes))
                        .toList(),
                nextNumber - 1,
                new HistoryView.Range(reach, zxid, nowMillis - keepMillis));
    }

    /** Closes the newest file. The next block opens it again. */
    @Override
    public void close() {
        try {
            flush();
        } finally {
            closeWithoutFlush();
        }
    }

    private void closeWithoutFlush() {
        Appender appender = open;
        open = null;
        if (appender != null) {
            appender.close();
        }
    }
}
