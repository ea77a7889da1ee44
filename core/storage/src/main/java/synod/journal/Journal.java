package synod.journal;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The journal of one server. One writer appends records in batches and makes them durable in batches. Records are read
 * when the journal is opened, and later by a {@link JournalReader}. Not thread-safe.
 *
 * <p>After a failed write or fsync the content of the disk is unknown. The journal then refuses every call and does not
 * try again. The only exception is {@link DiskFullException} from {@link #append}, when there is no space for the
 * record. Nothing was appended then, and the caller may append the same record again later.
 */
public final class Journal implements AutoCloseable {
    private static final int MIN_BUFFER_BYTES = 4096;
    private static final long FIRST_SEGMENT_BYTES = 1024L * 1024;
    private static final long SHORTEST_SEGMENT_BYTES = 64L * 1024;
    private static final int PAGE_BYTES = 4096;
    private static final byte[] ZEROS = new byte[PAGE_BYTES];

    /** A hole is filled in steps of this part of the buffer. Release 0.1.0 and copies can leave one in the newest segment. */
    private static final int FILL_DIVISOR = 16;

    private final Disk disk;
    private final JournalSettings settings;
    private final Watermark watermark;
    private final List<Long> firsts;
    private final ReusableSegments retired;

    private Segment segment;
    private RecordFormat format;
    private @Nullable NextSegment spare;
    private boolean isCramped;

    /** It is also the {@link #buffer}, except for a record that is too large for it. */
    private ByteBuffer keptBuffer;

    private ByteBuffer buffer;
    private int buffered;
    private long groupBytes;

    /** The bytes that may still be written before the preparation of the next segment begins. */
    private long unpacedBytes;

    private long written;
    private long last;
    private long forced;

    /** The position that the running {@link #beginFsync} covers; 0 if none is running. */
    private long syncing;

    private @Nullable Throwable failure;
    private boolean isClosed;

    Journal(
            Disk disk,
            JournalSettings settings,
            Watermark watermark,
            List<Long> firsts,
            ReusableSegments retired,
            Segment segment,
            long offset) {
        this.disk = disk;
        this.settings = settings;
        this.watermark = watermark;
        this.firsts = firsts;
        this.retired = retired;
        this.segment = segment;
        this.format = new RecordFormat(watermark.claim().identity(), segment.first());
        this.written = offset;
        // An election and the first write take several small fsyncs in a row, and each would wait for a slice.
        this.unpacedBytes = offset > Segment.DATA_BEGINS ? PAGE_BYTES : 0;
        this.last = watermark.claim().forced();
        this.forced = last;
        this.buffer = ByteBuffer.allocate(Math.min(settings.bufferBytes(), MIN_BUFFER_BYTES));
        this.keptBuffer = buffer;
    }

    /**
     * Opens the journal of a disk, or creates one. Passes its records to {@code replay}, removes a torn tail and
     * reports damage. All records passed to {@code replay} are durable when this method returns.
     *
     * @throws UnusableFormatException if the files have a newer format or belong to another journal
     * @throws DiskFailureException if the disk fails
     */
    public static OpenedJournal open(Disk disk, JournalSettings settings, Replay replay) {
        return new JournalOpener(disk, settings, replay).run();
    }

    /**
     * Appends a record. It is durable when {@link #syncedPosition()} reaches the returned position. Usually this method
     * only fills a buffer. It writes and calls fsync if the buffer or the segment is full.
     *
     * @return the position of the record: one more than that of the previous record
     * @throws IllegalArgumentException if the body is longer than the settings allow
     * @throws DiskFullException if there is no space; nothing was appended, and the caller may try again
     * @throws DiskFailureException if the disk fails or failed before
     */
    public long append(JournalRecord record) {
        requireUsable();
        if (record.body().length() > settings.maxBodyBytes()) {
            throw new IllegalArgumentException("a record's body of "
                    + record.body().length() + " bytes is longer than " + settings.maxBodyBytes());
        }
        int size = Math.toIntExact(RecordFormat.size(record.body().length()));
        if (written + buffered + size > segment.length()) {
            changeSegment(size);
        }
        long end = written + buffered + size;
        if (!segment.isFilled(end)) {
            long step = fillStep();
            takeSpace(() -> segment.fill((end + step - 1) / step * step));
        }
        if (buffered > 0 && buffered + size > settings.bufferBytes()) {
            attempt(this::write);
        }
        makeRoom(size);
        format.encode(buffer, buffered, written + buffered, last + 1, forced, record);
        buffered += size;
        groupBytes += size;
        last++;
        return last;
    }

    /** Hands the appended records to the kernel, without an fsync. Returns the last position. */
    public long writeOut() {
        requireUsable();
        attempt(this::write);
        return last;
    }

    /**
     * Returns an fsync for all appended records, which another thread may run. Until {@link #endFsync}, the caller may trim, and may
     * append and write the records that {@link #fitsSegment}.
     */
    public Runnable beginFsync() {
        requireNoFsync();
        syncing = writeOut();
        return segment.file()::fsync;
    }

    /**
     * Notes that the fsync of {@link #beginFsync} has succeeded. Then prepares the next segment.
     *
     * @param told receives the position up to which everything is durable
     */
    public void endFsync(LongConsumer told) {
        requireUsable();
        forced = syncing;
        syncing = 0;
        afterFsync(told);
    }

    /** Returns true from {@link #beginFsync} until {@link #endFsync}. */
    public boolean isSyncing() {
        return syncing != 0;
    }

    /** Returns true if a record needs no new segment. */
    public boolean fitsSegment(JournalRecord record) {
        return written + buffered + RecordFormat.size(record.body().length()) <= segment.length();
    }

    /** The kernel reports a failed write to only one of two simultaneous calls, and the other one would claim success. */
    private void requireNoFsync() {
        if (isSyncing()) {
            throw new IllegalStateException("an fsync of the journal is running");
        }
    }

    /** Makes all appended records durable, with one write and one fsync. */
    public void fsync() {
        force(durable -> {});
    }

    /**
     * Makes all appended records durable, with one write and one fsync. Then prepares the next segment.
     *
     * @param told receives the position up to which everything is durable, as soon as it is known. It is also called if
     *     there was nothing to write, for example after a change to another segment
     */
    public void force(LongConsumer told) {
        requireUsable();
        if (forced == last) {
            told.accept(forced);
            return;
        }
        attempt(this::fsyncSegment);
        afterFsync(told);
    }

    private void afterFsync(LongConsumer told) {
        told.accept(forced);
        attempt(() -> {
            watermark.note(forced);
            prepareNext();
        });
    }

    /**
     * Deletes segments that contain only records below {@code position}. If the host still needs such a record, for
     * example its last promise, it must first append it again at or above that position and make it durable.
     *
     * @throws IllegalArgumentException if {@code position} is higher than the durable position
     */
    public void trimBelow(long position) {
        requireUsable();
        if (position > forced + 1) {
            throw new IllegalArgumentException(
                    "cannot trim below position " + position + ": the journal is durable only up to " + forced);
        }
        int keepFrom = 0;
        while (keepFrom + 1 < firsts.size() && firsts.get(keepFrom + 1) <= position) {
            keepFrom++;
        }
        if (keepFrom == 0) {
            return;
        }
        int dropped = keepFrom;
        attempt(() -> drop(dropped));
    }

    /**
     * Returns the lowest position that is kept; 1 if the journal was never trimmed. If the snapshot of a host needs
     * lower positions, records are missing.
     */
    public long firstPosition() {
        return watermark.claim().oldest();
    }

    /** Returns the position of the last record; 0 if there is none. */
    public long lastPosition() {
        return last;
    }

    /** Returns the position up to which everything is durable. */
    public long syncedPosition() {
        return forced;
    }

    /** Returns the random number that identifies this journal. */
    public long identity() {
        return watermark.claim().identity();
    }

    /**
     * Returns true if there was no space to prepare the next segment. The journal works until the current segment is
     * full.
     */
    public boolean isCramped() {
        return isCramped;
    }

    /** Makes appended records durable, unless the journal has failed, and closes the files. */
    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        try {
            // An fsync that has not ended may have failed.
            if (failure == null && !isSyncing()) {
                fsync();
                watermark.commit(watermark.claim());
            }
        } finally {
            isClosed = true;
            segment.file().close();
            watermark.close();
            if (spare != null) {
                spare.close();
            }
        }
    }

    /** Returns the length of the next segment. The first segments are short, so that a new server starts quickly. */
    static long plannedLength(JournalSettings settings, long previous) {
        return Math.min(settings.segmentBytes(), Math.max(FIRST_SEGMENT_BYTES, 2 * previous));
    }

    private void drop(int count) {
        // Write the watermark before the files are deleted. After a crash between the two steps, the next start knows
        // that these segments were trimmed.
        Watermark.Claim claim = watermark.claim();
        watermark.commit(new Watermark.Claim(claim.identity(), claim.forced(), claim.newest(), firsts.get(count)));
        for (Long first : firsts.subList(0, count)) {
            retired.add(Segment.nameOf(first));
        }
        firsts.subList(0, count).clear();
        disk.fsyncDirectory();
    }

    private void makeRoom(int size) {
        int needed = buffered + size + PAGE_BYTES;
        if (needed > buffer.capacity()) {
            int capacity = Math.max(needed, Math.min(keptBufferBytes(), 2 * buffer.capacity()));
            boolean isKept = capacity <= keptBufferBytes();
            ByteBuffer larger = isKept ? segment.file().newBuffer(capacity) : ByteBuffer.allocate(capacity);
            larger.put(0, buffer, 0, buffered);
            buffer = larger;
            keptBuffer = isKept ? larger : keptBuffer;
        }
    }

    private int keptBufferBytes() {
        return settings.bufferBytes() + PAGE_BYTES;
    }

    private void write() {
        if (buffered == 0) {
            return;
        }
        int length = paddedLength();
        buffer.put(buffered, ZEROS, 0, length - buffered);
        segment.file().write(written, buffer.clear().limit(length));
        buffer.clear();
        written += buffered;
        buffered = 0;
        buffer = keptBuffer;
    }

    /**
     * Returns the length of the buffered records, with zeros up to the end of a page that they enter. Before it changes a part of a page
     * that is not in its cache, the system reads that page from the disk, and the write would wait for that.
     */
    private int paddedLength() {
        long end = Math.min(segment.length(), wholePages(written + buffered));
        return end == wholePages(written) ? buffered : (int) (end - written);
    }

    static long wholePages(long bytes) {
        return (bytes + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
    }

    private void fsyncSegment() {
        requireNoFsync();
        write();
        if (forced < last) {
            segment.file().fsync();
            forced = last;
        }
    }

    private long fillStep() {
        return wholePages(settings.bufferBytes() / FILL_DIVISOR);
    }

    /** Changes to a segment with room for a record of this size. */
    private void changeSegment(int size) {
        // A later use of the old file relies on all of its space.
        takeSpace(() -> segment.fill(segment.length()));
        attempt(this::fsyncSegment);
        takeSpace(() -> spare().prepareAll(wholePages((long) Segment.DATA_BEGINS + size)));
        attempt(() -> roll(spare()));
    }

    /** Runs a disk operation that may be repeated if it finds no space. After any other failure, the journal refuses every later call. */
    private void takeSpace(Runnable work) {
        try {
            work.run();
        } catch (DiskFullException full) {
            isCramped = true;
            throw full;
        } catch (RuntimeException e) {
            failure = e;
            throw e;
        }
    }

    /**
     * Changes to a new segment. The old one is durable at this point. When the journal is opened, the existence of a
     * segment proves that everything before it was durable.
     */
    private void roll(NextSegment prepared) {
        Watermark.Claim claim = watermark.claim();
        Segment next = prepared.complete(claim.identity(), last + 1);
        spare = null;
        isCramped = false;
        segment.file().close();
        segment = next;
        format = new RecordFormat(claim.identity(), next.first());
        written = Segment.DATA_BEGINS;
        firsts.add(next.first());
        watermark.commit(new Watermark.Claim(claim.identity(), forced, next.first(), claim.oldest()));
    }

    private void prepareNext() {
        long group = groupBytes;
        groupBytes = 0;
        unpacedBytes = Math.max(0, unpacedBytes - group);
        if (unpacedBytes > 0) {
            return;
        }
        try {
            spare().keepPace(written, segment.length(), group, wholePages(settings.bufferBytes()));
            isCramped = false;
        } catch (DiskFullException full) {
            // This is not a failure yet: the current segment has room, and the host checks isCramped().
            isCramped = true;
        }
    }

    private NextSegment spare() {
        NextSegment next = spare;
        if (next == null) {
            NextSegment used = retired.poll();
            next = used != null ? used : NextSegment.fresh(disk, freshLength());
            spare = next;
        }
        return next;
    }

    /** Returns the length of a new segment. On an almost full disk it is short, and leaves room for the snapshot that frees space. */
    private long freshLength() {
        long planned = plannedLength(settings, segment.length());
        if (planned <= SHORTEST_SEGMENT_BYTES) {
            return planned;
        }
        return Math.min(planned, Math.max(SHORTEST_SEGMENT_BYTES, Long.highestOneBit(disk.freeBytes() / 4)));
    }

    private void requireUsable() {
        if (failure != null) {
            throw new DiskFailureException("the journal failed earlier and refuses every further operation", failure);
        }
        if (isClosed) {
            throw new IllegalStateException("the journal is closed");
        }
    }

    /** Runs a disk operation. If it fails, the journal refuses every later call. */
    private void attempt(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            failure = e;
            throw e;
        }
    }
}
