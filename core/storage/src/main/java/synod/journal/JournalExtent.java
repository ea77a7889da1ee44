package synod.journal;

import org.jspecify.annotations.Nullable;

/**
 * The extent that a journal claims for itself. Reading it changes nothing, and a server may be writing meanwhile.
 *
 * @param identity the random number of the journal
 * @param durable the journal is durable up to this position at least
 * @param oldest the first position of the oldest segment that is kept
 * @param newest the first position of the newest segment; 0 if there was none yet
 */
public record JournalExtent(long identity, long durable, long oldest, long newest) {
    /** The name of the file with the extent. */
    public static final String FILE = Watermark.NAME;

    /**
     * Returns the extent; null if its file is missing or damaged.
     *
     * @throws UnusableFormatException if the format is newer
     */
    public static @Nullable JournalExtent read(Disk disk) {
        Watermark.Claim claim = Watermark.read(disk).claim();
        return claim == null
                ? null
                : new JournalExtent(claim.identity(), claim.forced(), claim.oldest(), claim.newest());
    }

    /** Returns the name of the segment that begins at a position. */
    public static String segmentAt(long position) {
        return Segment.nameOf(position);
    }

    /** Returns true if the journal still needs the segment of this name. */
    public boolean needs(String segment) {
        return Segment.firstOf(segment) >= oldest && Segment.firstOf(segment) <= newest;
    }

    /** Returns true if the journal has reached a position. After a power failure, only the newest segment may show that. */
    public boolean reaches(long position, Disk disk) {
        long[] last = {durable};
        if (durable < position && disk.exists(segmentAt(newest))) {
            try (DiskFile file = disk.open(segmentAt(newest))) {
                JournalScan.read(file, (at, entry) -> last[0] = at);
            }
        }
        return last[0] >= position;
    }
}
