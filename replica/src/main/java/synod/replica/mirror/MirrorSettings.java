package synod.replica.mirror;

import synod.replica.log.LogSettings;

/**
 * The limits of log shipping on one server.
 *
 * @param batchBytes a batch ends when it has this length. A link holds 16 such batches, and so does the memory of a log
 *     while a mirror follows it closely
 * @param segmentBytes a file ends when it has this length
 * @param chunkZnodes the maximum number of znodes in a chunk
 * @param keptBytes the length of the change log, unless a mirror needs more
 * @param keptMillis the age of the change log, unless a mirror needs more
 * @param maxBytes the maximum length of the change log, and of each relay log
 * @param reserveBytes the free space that both logs leave on their disk
 * @param compareNanos the time between two comparisons of a mirror with its source
 */
public record MirrorSettings(
        int batchBytes,
        int segmentBytes,
        int chunkZnodes,
        long keptBytes,
        long keptMillis,
        long maxBytes,
        long reserveBytes,
        long compareNanos) {
    /** The settings of a server without other configuration. */
    public static final MirrorSettings DEFAULTS =
            new MirrorSettings(256 << 10, 16 << 20, 1_000, 1L << 30, 86_400_000, 4L << 30, 1L << 30, 600_000_000_000L);

    /** Limits so small that tests reach them. */
    public static final MirrorSettings TINY =
            new MirrorSettings(512, 4_096, 5, 16_384, 86_400_000, 65_536, 0, 3_000_000_000L);

    /** @throws IllegalArgumentException if a value is out of range */
    public MirrorSettings {
        LogSettings.positive("batchBytes", batchBytes);
        LogSettings.positive("segmentBytes", segmentBytes);
        LogSettings.positive("chunkZnodes", chunkZnodes);
        LogSettings.positive("compareNanos", compareNanos);
        if (maxBytes < keptBytes || maxBytes < 2L * segmentBytes) {
            throw new IllegalArgumentException("the maximum length of the change log must be at least "
                    + Math.max(keptBytes, 2L * segmentBytes) + " bytes");
        }
    }

    /** Returns the length of the batches that a source sends before it waits for an acknowledgement. */
    public int windowBytes() {
        return 16 * batchBytes;
    }
}
