package synod.sim.multipaxos;

/** Monotonic clock of a node. It runs slightly too fast or too slow. */
final class NodeClock {
    private static final long MILLION = 1_000_000L;

    private final long beginNanos;
    private final long speed;

    /**
     * @param beginNanos time of the clock at the start of the simulation
     * @param driftPpm error of its speed in parts per million; positive if it is too fast
     */
    NodeClock(long beginNanos, int driftPpm) {
        this.beginNanos = beginNanos;
        this.speed = MILLION + driftPpm;
    }

    /** Returns the time of the clock at a simulated time. */
    long nanos(long globalNanos) {
        return beginNanos + globalNanos / MILLION * speed + globalNanos % MILLION * speed / MILLION;
    }

    /** Returns the simulated time at which the clock reaches {@code nodeNanos}. */
    long globalNanos(long nodeNanos) {
        if (nodeNanos == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        long since = nodeNanos - beginNanos;
        return since <= 0 ? 0 : since / speed * MILLION + since % speed * MILLION / speed + 1;
    }
}
