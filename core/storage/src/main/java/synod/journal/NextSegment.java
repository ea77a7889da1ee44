package synod.journal;

/**
 * Prepares the next segment while the current one is in use. It is either a trimmed segment that is reused, or a new
 * file that is filled with zeros in small steps. The change to the next segment therefore does not wait for the disk.
 * Later writes into the file change only data, no metadata.
 *
 * <p>A start deletes the new file. On a full disk, that makes room for the snapshots which let the journal shrink.
 */
final class NextSegment {
    /** A segment can be twice as long as the one before, and is ready at four fifths of that. This many zeros for each byte keep up. */
    private static final int MAX_PACE = 3;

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
     * total} bytes are full. It is complete when four fifths of the current segment are full.
     *
     * @param groupBytes the bytes since the last call. They limit this one, so that the first write after a start does not wait long
     * @throws DiskFullException if there is no space; the caller may try again later
     */
    void keepPace(long used, long total, long groupBytes, long sliceBytes) {
        long due = Math.min(planned, Math.min(planned * used / total * 5 / 4, prepared + MAX_PACE * groupBytes));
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
        long length = Math.max(planned, atLeast);
        if (prepared < length) {
            prepare(length);
        }
    }

    /** Renames the file to a segment. The segment is durable when this method returns. */
    Segment complete(long identity, long first) {
        new Segment.Header(Segment.FORMAT_VERSION, isReused, identity, first, prepared).write(file);
        file.fsync();
        String segmentName = Segment.nameOf(first);
        disk.rename(name, segmentName);
        disk.fsyncDirectory();
        return new Segment(segmentName, first, prepared, prepared, isReused, file);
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
