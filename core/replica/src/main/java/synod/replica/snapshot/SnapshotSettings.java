package synod.replica.snapshot;

import synod.replica.log.LogSettings;

/**
 * The settings of the snapshots that a server takes of its state.
 *
 * @param requests a snapshot is taken after this many requests, at random between half and all of them; {@link
 *     SnapshotInterval} has the exceptions
 * @param logBytes a snapshot is also taken after this many bytes of commands, or half the length of the last one if that is more
 * @param sliceItems the number of znodes or other items that are written between two batches of inputs
 * @param retransmitNanos a piece of a peer's snapshot is asked for again after this time without an answer
 * @param memoryBytes writes wait while the running snapshot has this many bytes in memory
 */
public record SnapshotSettings(int requests, long logBytes, int sliceItems, long retransmitNanos, long memoryBytes) {
    private static final long MILLISECOND = 1_000_000L;

    /** The settings of a server without other configuration. */
    public static final SnapshotSettings DEFAULTS =
            new SnapshotSettings(100_000, 128L << 20, 250, 500 * MILLISECOND, 64L << 20);

    /** Limits so small that tests reach them. */
    public static final SnapshotSettings TINY = new SnapshotSettings(40, 8_192, 3, 300 * MILLISECOND, 64L << 10);

    /** @throws IllegalArgumentException if a value is not positive */
    public SnapshotSettings {
        LogSettings.positive("requests", requests);
        LogSettings.positive("logBytes", logBytes);
        LogSettings.positive("sliceItems", sliceItems);
        LogSettings.positive("retransmitNanos", retransmitNanos);
        LogSettings.positive("memoryBytes", memoryBytes);
    }

    /** Returns the same settings with another number of requests between two snapshots. */
    public SnapshotSettings withRequests(int between) {
        return new SnapshotSettings(between, logBytes, sliceItems, retransmitNanos, memoryBytes);
    }

    /** Returns the same settings for snapshots that may occupy this much of the heap. */
    public SnapshotSettings withMemory(long bytes) {
        // The array of a block occupies up to twice its length.
        return new SnapshotSettings(requests, logBytes, sliceItems, retransmitNanos, bytes / 2);
    }
}
