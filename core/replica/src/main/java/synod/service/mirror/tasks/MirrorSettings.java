package synod.service.mirror.tasks;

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
 * @param memoryBytes the heap for the unwritten batches of the change log, and for the batches of its readers
 */
public record MirrorSettings(
        int batchBytes,
        int segmentBytes,
        int chunkZnodes,
        long keptBytes,
        long keptMillis,
        long maxBytes,
        long reserveBytes,
        long compareNanos,
        long memoryBytes) {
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
        LogSettings.positive("memoryBytes", memoryBytes);
        if (maxBytes < keptBytes || maxBytes < 2L * segmentBytes) {
            throw new IllegalArgumentException("the maximum length of the change log must be at least "
                    + Math.max(keptBytes, 2L * segmentBytes) + " bytes");
        }
    }

    /** Creates settings for a server whose memory is no limit. */
    public MirrorSettings(
            int batchBytes,
            int segmentBytes,
            int chunkZnodes,
            long keptBytes,
            long keptMillis,
            long maxBytes,
            long reserveBytes,
            long compareNanos) {
        this(
                batchBytes,
                segmentBytes,
                chunkZnodes,
                keptBytes,
                keptMillis,
                maxBytes,
                reserveBytes,
                compareNanos,
                Long.MAX_VALUE);
    }

    /** Returns the length of the batches that may wait for the disk. Above it, a change log drops the oldest. */
    long unwrittenBytes() {
        return Math.min(16L * windowBytes(), memoryBytes / 4 * 3);
    }

    /** Returns the length of the batches that all readers of changes may hold. Above it, they wait. */
    long readerBytes() {
        return memoryBytes / 4;
    }

    /** Returns the length of the batches that a source sends before it waits for an acknowledgement. */
    public int windowBytes() {
        return 16 * batchBytes;
    }
}
