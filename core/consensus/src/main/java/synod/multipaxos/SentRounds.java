package synod.multipaxos;

/**
 * The latest rounds of heartbeats of a leader, with the lease that each has asked for.
 *
 * <p>After a crash of the leader, the election waits for the lease. So a round asks only for the time until the answers to the next round
 * arrive, and some slack, and for nothing while no read uses the lease. This is safe for any lengths up to the configured one, for which a restarted voter waits: the leader counts on the
 * length that the answered round has carried, and the lease of a round never ends before that of an earlier one.
 */
final class SentRounds {
    /** Answers to older rounds than this do not extend the lease. */
    private static final int MAX_ROUNDS = 1024;

    /** The rounds ask for a lease for this many election timeouts after a read has wanted one. */
    private static final int WANTED_TIMEOUTS = 10;

    private final PaxosSettings settings;
    private final long[] sentAt = new long[MAX_ROUNDS];
    private final long[] leaseNanos = new long[MAX_ROUNDS];

    private long last;
    private long wantedUntil = Long.MIN_VALUE;
    private boolean mayShorten;

    SentRounds(PaxosSettings settings) {
        this.settings = settings;
    }

    /** Lets further rounds ask for less than the configured lease, or for none. */
    void allowShortLeases() {
        mayShorten = true;
    }

    /** Notes a read for which a lease is enough. */
    void onLeaseWanted(long now) {
        wantedUntil = now + WANTED_TIMEOUTS * settings.electionTimeoutNanos();
    }

    /** Returns true if a round that begins now asks for a lease of its own. */
    boolean asksForLease(long now) {
        return !mayShorten || now < wantedUntil;
    }

    /**
     * Adds the next round, and returns the lease that it asks for.
     *
     * @param roundTripNanos the time in which a quorum has answered the last confirmed round
     */
    long add(long now, long roundTripNanos) {
        long nanos = settings.leaseNanos();
        if (mayShorten && last > 0) {
            // A voter that has answered this round may have missed the earlier one, for which it counts too.
            long restOfLast = leaseNanos[index(last)] - (now - sentAt[index(last)]);
            long wanted = asksForLease(now) ? shortLeaseNanos(roundTripNanos) : Message.Heartbeat.NO_LEASE;
            nanos = Math.min(nanos, Math.max(restOfLast, wanted));
        }
        last++;
        sentAt[index(last)] = now;
        leaseNanos[index(last)] = nanos;
        return nanos;
    }

    private long shortLeaseNanos(long roundTripNanos) {
        return Math.min(settings.leaseNanos(), settings.heartbeatNanos() * 3 / 2 + 2 * roundTripNanos);
    }

    /** Returns the grace period for broken connections that a round announces. */
    long graceNanos(long roundTripNanos) {
        return mayShorten ? shortLeaseNanos(roundTripNanos) : 0;
    }

    /** Returns true if the times of a round that was sent are still known. */
    boolean isKnown(long round) {
        return last - round < MAX_ROUNDS;
    }

    long sentAt(long round) {
        return sentAt[index(round)];
    }

    /** Returns the duration of the lease of a round on the leader's clock; 0 if it has none, or is not known any more. */
    long usableLeaseNanos(long round) {
        return isKnown(round) && leaseNanos[index(round)] != Message.Heartbeat.NO_LEASE
                ? settings.usableNanos(leaseNanos[index(round)])
                : 0;
    }

    private static int index(long round) {
        return (int) (round % MAX_ROUNDS);
    }
}
