package synod.journal;

/**
 * Prepares the next segment while the current one is in use. It is either a trimmed segment that is reused, or a new
 * file that is filled with zeros in small steps. The change to the next segment therefore does not wait for the disk.
 * Later writes into the file change only data, no metadata.
 *
 * <p>That saving is not worth the zeros if records come in bulk, as in a catch-up. So a new file may keep pace only with the small groups,
 * and end with a hole.
 */
final class NextSegment {
    private final Disk disk;
    private final String name;
    private final long planned;
    private final boolean isReused;
    private final boolean mayHaveHole;
    private final DiskFile file;
    private long prepared;
    private long length;
    private long smallGroupBytes;

    private NextSegment(Disk disk, String name, long planned, boolean isReused, boolean mayHaveHole) {
        this.disk = disk;
        this.name = name;
        this.planned = planned;
        this.isReused = isReused;
        this.mayHaveHole = mayHaveHole;
        this.file = disk.open(name);
        this.prepared = isReused ? planned : 0;
    }

    /** Starts a new segment of this length. */
    static NextSegment fresh(Disk disk, long planned, boolean mayHaveHole) {
        return new NextSegment(disk, Segment.SPARE, planned, false, mayHaveHole);
    }

    /** Reuses a trimmed segment. */
    static NextSegment reused(Disk disk, String retired, long length) {
        return new NextSegment(disk, retired, length, true, false);
    }

    /** Notes that an fsync has covered few records, of this length together. */
    void onSmallGroup(long bytes) {
        smallGroupBytes += bytes;
    }

    /**
     * Prepares more slices if the preparation is behind the use of the current segment, of which {@code used} of {@code
     * total} bytes are full. It is complete when four fifths of the current segment are full.
     *
     * @throws DiskFullException if there is no space; the caller may try again later
     */
    void keepPace(long used, long total, long sliceBytes) {
        long due = Math.min(planned, planned * (mayHaveHole ? smallGroupBytes : used) / total * 5 / 4);
        if (prepared < due) {
            prepare(Math.min(planned, (due + sliceBytes - 1) / sliceBytes * sliceBytes));
        }
    }

    /**
     * Prepares the rest of the segment.
     *
     * @param atLeast the required length in bytes
     * @throws DiskFullException if there is no space; the caller may try again later
     */
    void prepareAll(long atLeast) {
        length = Math.max(prepared, Math.max(planned, atLeast));
        if (prepared == length) {
            return;
        }
        if (!mayHaveHole) {
            prepare(length);
            return;
        }
        // A record waits, so this shares the fsync of the header.
        file.preallocate(atLeast);
        prepared = Math.max(prepared, atLeast);
        file.extend(length);
    }

    /** Renames the file to a segment. The segment is durable when this method returns. */
    Segment complete(long identity, long first) {
        new Segment.Header(Segment.FORMAT_VERSION, isReused, identity, first, length).write(file);
        file.fsync();
        String segmentName = Segment.nameOf(first);
        disk.rename(name, segmentName);
        disk.fsyncDirectory();
        return new Segment(segmentName, first, length, prepared, isReused, file);
    }

    void close() {
        file.close();
    }

    private void prepare(long size) {
        file.preallocate(size);
        file.fsync();
        prepared = size;
    }
}
