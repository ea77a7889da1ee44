package synod.multipaxos;

/**
 * The latest rounds of heartbeats of a leader, with the lease that each has asked for.
 *
 * <p>After a crash of the leader, the election waits for the lease. So a round asks only for the time until the answers to the next round
 * arrive, and some slack. This is safe for any lengths up to the configured one, for which a restarted voter waits: the leader counts on the
 * length that the answered round has carried, and the lease of a round never ends before that of an earlier one.
 */
final class SentRounds {
    /** Answers to older rounds than this do not extend the lease. */
    private static final int MAX_ROUNDS = 1024;

    private final PaxosSettings settings;
    private final long[] sentAt = new long[MAX_ROUNDS];
    private final long[] leaseNanos = new long[MAX_ROUNDS];

    private long last;
    private boolean mayShorten;

    SentRounds(PaxosSettings settings) {
        this.settings = settings;
    }

    /** Lets further rounds ask for less than the configured lease. */
    void allowShortLeases() {
        mayShorten = true;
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
            nanos = Math.min(nanos, Math.max(restOfLast, settings.heartbeatNanos() * 3 / 2 + 2 * roundTripNanos));
        }
        last++;
        sentAt[index(last)] = now;
        leaseNanos[index(last)] = nanos;
        return nanos;
    }

    /** Returns true if the times of a round that was sent are still known. */
    boolean isKnown(long round) {
        return last - round < MAX_ROUNDS;
    }

    long sentAt(long round) {
        return sentAt[index(round)];
    }

    /** Returns the duration of the lease of a round on the leader's clock; 0 if it is not known any more. */
    long usableLeaseNanos(long round) {
        return isKnown(round) ? settings.usableNanos(leaseNanos[index(round)]) : 0;
    }

    private static int index(long round) {
        return (int) (round % MAX_ROUNDS);
    }
}
