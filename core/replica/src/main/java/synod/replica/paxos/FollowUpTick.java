package synod.replica.paxos;

/**
 * Asks for a tick after the inputs of a server without peers. Ticks adjust the memory limits and measure the load, and such a server has no
 * heartbeats that cause them. While it is busy, it ticks as often as a leader with peers.
 */
final class FollowUpTick {
    private final long intervalNanos;
    private long tickedAt;
    private long tickedSlot;
    private boolean hasBatchTicked;
    private boolean isWanted;

    FollowUpTick(long intervalNanos, long now) {
        this.intervalNanos = intervalNanos;
        this.tickedAt = now;
    }

    void onTick(long now, long appliedSlot) {
        tickedAt = now;
        tickedSlot = appliedSlot;
        hasBatchTicked = true;
        isWanted = false;
    }

    void endOfBatch(long appliedSlot) {
        isWanted = !hasBatchTicked || appliedSlot != tickedSlot;
        hasBatchTicked = false;
    }

    long deadline() {
        return isWanted ? tickedAt + intervalNanos : Long.MAX_VALUE;
    }
}
