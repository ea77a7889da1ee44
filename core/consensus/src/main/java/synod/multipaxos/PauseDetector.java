package synod.multipaxos;

/** Notices that this node has not run for a while. The answers of that time are then about to arrive. */
final class PauseDetector {
    private final long pauseNanos;
    private long tickedAt;
    private long resumedAt;

    /** @param pauseNanos the shortest time between two ticks that counts as a pause */
    PauseDetector(long pauseNanos, long now) {
        this.pauseNanos = pauseNanos;
        this.tickedAt = now;
        this.resumedAt = now;
    }

    void onTick(long now) {
        if (now - tickedAt >= pauseNanos) {
            resumedAt = now;
        }
        tickedAt = now;
    }

    /** Returns true if this node has run without a pause since a time. */
    boolean hasRunSince(long time) {
        return resumedAt <= time;
    }
}
