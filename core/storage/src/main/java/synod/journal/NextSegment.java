package synod.journal;

/**
 * Prepares the next segment while the current one is in use. It is either a trimmed segment that is reused, or a new
 * file that is filled with zeros in small steps. The change to the next segment therefore does not wait for the disk.
 * Later writes into the file change only data, no metadata.
 */
final class NextSegment {
    private static final long SLICE_BYTES = 1024L * 1024;

    private final Disk disk;
    private final String name;
    private final long planned;
    private final boolean isReused;
    private final DiskFile file;
    private long prepared;

    private NextSegment(Disk disk, String name, long planned, boolean isReused) {
        this.disk = disk;
        this.name = name;
        this.planned = planned;
        this.isReused = isReused;
        this.file = disk.open(name);
        this.prepared = isReused ? planned : 0;
    }

    /** Starts a new segment of this length. */
    static NextSegment fresh(Disk disk, long planned) {
        return new NextSegment(disk, Segment.SPARE, planned, false);
    }

    /** Reuses a trimmed segment. */
    static NextSegment reused(Disk disk, String retired, long length) {
        return new NextSegment(disk, retired, length, true);
    }

    /**
     * Prepares more slices if the preparation is behind the use of the current segment, of which {@code used} of {@code
     * length} bytes are full. It is complete when four fifths of the current segment are full.
     *
     * @throws DiskFullException if there is no space; the caller may try again later
     */
    void keepPace(long used, long length) {
        long due = Math.min(planned, planned * used / length * 5 / 4);
        if (prepared < due) {
            prepare(Math.min(planned, (due + SLICE_BYTES - 1) / SLICE_BYTES * SLICE_BYTES));
        }
    }

    /**
     * Prepares the rest of the segment.
     *
     * @param atLeast the required length in bytes
     * @throws DiskFullException if there is no space; the caller may try again later
     */
    void prepareAll(long atLeast) {
        long length = Math.max(planned, atLeast);
        if (prepared < length) {
            prepare(length);
        }
    }

    /** Renames the file to a segment. The segment is durable when this method returns. */
    Segment complete(long identity, long first) {
        long length = prepared;
        new Segment.Header(Segment.FORMAT_VERSION, isReused, identity, first, length).write(file);
        file.fsync();
        String segmentName = Segment.nameOf(first);
        disk.rename(name, segmentName);
        disk.fsyncDirectory();
        return new Segment(segmentName, first, length, isReused, file);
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
