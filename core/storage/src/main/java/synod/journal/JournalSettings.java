package synod.journal;

/**
 * Sizes of the files and buffers of a journal.
 *
 * @param segmentBytes the length of a segment; the first segments are shorter, and each has at most twice the length of
 *     the previous one
 * @param bufferBytes the number of bytes to collect in memory before they are written without an fsync; also the step in
 *     which the next segment is prepared
 * @param maxBodyBytes the maximum length of a record's body
 * @param identity a random number that identifies a new journal; an existing journal keeps its own
 */
public record JournalSettings(int segmentBytes, int bufferBytes, int maxBodyBytes, long identity) {
    /** The minimum length of a segment. */
    public static final int MIN_SEGMENT_BYTES = 4096;

    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;

    /** @throws IllegalArgumentException if a number is out of range */
    public JournalSettings {
        require(segmentBytes >= MIN_SEGMENT_BYTES && segmentBytes <= 1024 * MIB, "segmentBytes", segmentBytes);
        require(bufferBytes >= 256 && bufferBytes <= 64 * MIB, "bufferBytes", bufferBytes);
        require(maxBodyBytes >= 1 && maxBodyBytes <= 256 * MIB, "maxBodyBytes", maxBodyBytes);
    }

    /** Returns settings for a server, with segments of 64 MiB. */
    public static JournalSettings defaults() {
        return new JournalSettings(64 * MIB, MIB, 64 * MIB, 1);
    }

    /** Returns settings for tests, with segments of 4 KiB that hold only a few records. */
    public static JournalSettings tiny() {
        return new JournalSettings(MIN_SEGMENT_BYTES, KIB, 64 * KIB, 1);
    }

    /** Returns the same settings with another identity for new journals. */
    public JournalSettings withIdentity(long newIdentity) {
        return new JournalSettings(segmentBytes, bufferBytes, maxBodyBytes, newIdentity);
    }

    private static void require(boolean holds, String name, int value) {
        if (!holds) {
            throw new IllegalArgumentException("journal setting " + name + " is out of range: " + value);
        }
    }
}
