package synod.multipaxos;

/**
 * The longest of the recently measured durations. A timer that follows a mean would still be too short for every slow case, so the
 * timers follow this. Only new measurements displace old ones, because an idle ensemble has the same disks and links as before.
 */
final class RecentPeak {
    /** A measurement counts for one to two periods of this number of election timeouts. */
    private static final int PERIOD = 50;

    private final long periodNanos;
    private final long limitNanos;
    private long periodStart;
    private long previous;
    private long current;

    RecentPeak(PaxosSettings settings, long now) {
        this.periodNanos = PERIOD * settings.electionTimeoutNanos();
        this.limitNanos = settings.silenceNanos();
        this.periodStart = now;
    }

    void add(long now, long nanos) {
        if (now - periodStart >= periodNanos) {
            periodStart = now;
            previous = current;
            current = 0;
        }
        current = Math.max(current, nanos);
    }

    /** Returns at most {@link PaxosSettings#silenceNanos}, so that one outage cannot switch the timers off. */
    long nanos() {
        return Math.min(limitNanos, Math.max(previous, current));
    }
}
