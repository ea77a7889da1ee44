package synod.replica.snapshot;

import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

/**
 * Decides whether enough has happened since the last snapshot to take another, and how fast the running one must advance.
 *
 * <p>The number of requests alone would write a large tree all the time, and the cost of filling a tree would grow with the square of
 * its size. So the log must also have a fair share of the last snapshot's length, and some time must have passed. This does not
 * apply if the operator has lowered the number of requests.
 */
public final class SnapshotInterval {
    /** A byte of the log takes about this many times as long to replay as a byte of a snapshot takes to load. */
    private static final int SNAPSHOT_TO_LOG = 8;

    private static final long MIN_NANOS = 1_000_000_000L;

    /** A snapshot slows the writes, so a pause of this many times its duration follows it. */
    private static final int PAUSE_TO_SNAPSHOT = 4;

    /** A running snapshot saves this many bytes for each one that the log gains, which bounds the log of a restart. */
    private static final int SAVED_PER_LOGGED = 4;

    /** So little log does not lengthen a restart, and short slices are better for the latency of writes. */
    private static final long UNPACED_LOG_BYTES = 4L << 20;

    /** A snapshot that is behind the log writes up to this many slices in a turn, each with this multiple of the usual items. */
    private static final int CATCH_UP = 8;

    private final SnapshotSettings settings;
    private final int requestsBetween;

    private long requestsAtLast;
    private long logBytes;
    private long snapshotBytes;
    private long begunAt;
    private long notBefore = Long.MIN_VALUE;

    /**
     * @param requests the number of applied requests
     * @param coin spreads the times at which the servers of an ensemble take their snapshots
     */
    public SnapshotInterval(SnapshotSettings settings, long requests, long coin) {
        this.settings = settings;
        int half = Math.max(1, settings.requests() / 2);
        this.requestsBetween = half + (int) Long.remainderUnsigned(coin, half);
        this.requestsAtLast = requests;
    }

    /** Counts the bytes of an applied command. */
    public void onApplied(int commandBytes) {
        logBytes += commandBytes;
    }

    /** Notes the start of a snapshot, after this number of applied requests. */
    public void onBegun(long now, long requests) {
        requestsAtLast = requests;
        logBytes = 0;
        snapshotBytes = 0;
        begunAt = now;
        notBefore = now + MIN_NANOS;
    }

    /** Notes that the last snapshot is still being written. */
    public void onRunning(long now) {
        notBefore = Math.max(notBefore, now + PAUSE_TO_SNAPSHOT * (now - begunAt));
    }

    /** Counts a block of the running snapshot. */
    public void onWritten(int blockBytes) {
        snapshotBytes += blockBytes;
    }

    /**
     * Writes the slices of the running snapshot for one turn. It writes more and longer ones while the snapshot is behind the log.
     *
     * @param slices the number of slices otherwise
     * @param slice takes the maximum number of items, and must report its blocks to {@link #onWritten}
     */
    public void writeSlices(int slices, BooleanSupplier canAdvance, IntConsumer slice) {
        for (int i = 0; (i < slices || (i < CATCH_UP && isBehind())) && canAdvance.getAsBoolean(); i++) {
            slice.accept(isBehind() ? CATCH_UP * settings.sliceItems() : settings.sliceItems());
        }
    }

    private boolean isBehind() {
        return snapshotBytes < SAVED_PER_LOGGED * (logBytes - UNPACED_LOG_BYTES);
    }

    /** @param isDelayed true if the number of requests alone is no reason for a snapshot now */
    public boolean isOver(long now, long requests, boolean isDelayed) {
        boolean isLowered = settings.requests() < SnapshotSettings.DEFAULTS.requests();
        boolean isWorthIt = isLowered || (now >= notBefore && logBytes >= snapshotBytes / SNAPSHOT_TO_LOG);
        boolean hasManyRequests = requests - requestsAtLast >= requestsBetween;
        return (hasManyRequests && isWorthIt && !isDelayed)
                || logBytes >= Math.max(settings.logBytes(), snapshotBytes / 2);
    }

    long begunAt() {
        return begunAt;
    }

    long snapshotBytes() {
        return snapshotBytes;
    }
}
