package synod.service.flow.load;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;

/**
 * Spreads the writes of this server so that a slow snapshot ends before the log is full. A full log stops the writes of all clients, and a
 * server that fills up before the others falls out of the log. Writes that wait here take turns with those of other clients.
 *
 * <p>The allowed rate is the room that the log has for the time of a snapshot, divided by the longest of the last such times. The writes
 * of all servers count. The servers have the same data, so they find similar rates without a message.
 */
public final class WritePace {
    /** A snapshot that is faster than this cannot stop the writes for long. */
    private static final long SHORT_NANOS = 250_000_000L;

    /** Other servers may use the whole rate. The writes of this server still get a turn after this time. */
    private static final long MAX_WAIT_NANOS = 300_000_000L;

    /** The data may have shrunk, so a time without a further snapshot ends the pace. */
    private static final long KEPT_NANOS = 60_000_000_000L;

    /** This part of the room may fill at once. */
    private static final int BURSTS = 4;

    private static final long NEVER = Long.MAX_VALUE;

    private final long roomBytes;
    private final long[] snapshotNanos = new long[3];
    private int snapshots;
    private long longestNanos;
    private long neededAt = NEVER;
    private long savedAt;
    private long countedBytes;

    /** The time at which the allowed rate would have carried the counted bytes. */
    private long carriedAt = Long.MIN_VALUE;

    private long closedAt = NEVER;
    private @Nullable NodeId leader;
    private long openUntil = Long.MIN_VALUE;

    /** @param roomBytes the memory that the log can fill after it has asked for a snapshot */
    public WritePace(long roomBytes) {
        this.roomBytes = roomBytes;
    }

    /** Returns true if writes may enter the log. */
    boolean isOpen() {
        return closedAt == NEVER;
    }

    /** Returns a limit for the bytes on their way into the log, which the rate only sees when they arrive. */
    long windowBytes() {
        return longestNanos < SHORT_NANOS ? Long.MAX_VALUE : roomBytes / BURSTS / 2;
    }

    /** Returns the time from which {@link #update} lets writes in again. */
    public long deadline() {
        return isOpen() ? NEVER : Math.min(carriedAt - longestNanos / BURSTS, closedAt + MAX_WAIT_NANOS);
    }

    /** Lets all writes in for a moment if the leader is new. They have waited for the election already. */
    public void follow(long now, @Nullable NodeId current) {
        if (!Objects.equals(current, leader)) {
            leader = current;
            openUntil = now + MAX_WAIT_NANOS;
            closedAt = NEVER;
        }
    }

    /**
     * Begins a turn of the event loop.
     *
     * @param chosenBytes the memory of all values that the log has ever delivered
     */
    public void update(long now, long chosenBytes, boolean needsSnapshot) {
        measure(now, needsSnapshot);
        long grown = chosenBytes - countedBytes;
        countedBytes = chosenBytes;
        if (longestNanos < SHORT_NANOS) {
            carriedAt = now;
            closedAt = NEVER;
            return;
        }
        carriedAt = Math.max(carriedAt, now) + (long) ((double) grown / roomBytes * longestNanos);
        // A debt beyond one snapshot says nothing about the room that is left.
        carriedAt = Math.min(carriedAt, now + longestNanos);
        boolean isAhead = carriedAt - longestNanos / BURSTS > now;
        if (!isAhead || now < openUntil || (!isOpen() && now - closedAt >= MAX_WAIT_NANOS)) {
            closedAt = NEVER;
        } else if (isOpen()) {
            closedAt = now;
        }
    }

    /**
     * Counts a snapshot that ended before the log needed one. Paced writes may never let the log need another, so a time that a pause or a
     * full disk has caused would stay. Such a snapshot does not hurry, so it only ever shortens the longest time.
     */
    public void onSnapshotSaved(long nanos) {
        if (neededAt == NEVER && nanos < longestNanos) {
            int longest = 0;
            while (snapshotNanos[longest] != longestNanos) {
                longest++;
            }
            remember(longest, nanos);
        }
    }

    private void remember(int index, long nanos) {
        snapshotNanos[index] = nanos;
        longestNanos = Arrays.stream(snapshotNanos).max().orElseThrow();
    }

    private void measure(long now, boolean needsSnapshot) {
        if (needsSnapshot) {
            neededAt = Math.min(neededAt, now);
        } else if (neededAt != NEVER) {
            remember(snapshots, now - neededAt);
            snapshots = (snapshots + 1) % snapshotNanos.length;
            neededAt = NEVER;
            savedAt = now;
        } else if (longestNanos > 0 && now - savedAt >= KEPT_NANOS) {
            Arrays.fill(snapshotNanos, 0);
            longestNanos = 0;
        }
    }
}
