package synod.multipaxos;

import synod.paxos.Ballot;

/**
 * Measures how long a slot takes from its proposal until this node knows that it is chosen: a round trip and an fsync of a quorum. Each
 * phase of an election needs about as long. It measures one slot at a time.
 */
final class RoundTimer {
    private final RecentPeak rounds;

    /** The slot that is being measured; 0 for none. */
    private long slot;

    private Ballot ballot = Ballot.ZERO;
    private long startedAt;
    private boolean hasMeasured;
    private long expectedNanos;

    RoundTimer(PaxosSettings settings, long now) {
        this.rounds = new RecentPeak(settings, now);
    }

    /** @param leading the ballot of the leader that this node knows; {@link Ballot#ZERO} for none */
    void observe(long now, Ballot leading, long lastAccepted, long chosenUpTo) {
        if (!leading.equals(ballot)) {
            // The time of an election says nothing about the links and disks.
            ballot = leading;
            hasMeasured = false;
            slot = 0;
        }
        if (slot != 0 && chosenUpTo >= slot) {
            rounds.add(now, now - startedAt);
            hasMeasured = true;
            expectedNanos = 0;
            slot = 0;
        }
        if (slot == 0 && lastAccepted > chosenUpTo && !leading.equals(Ballot.ZERO)) {
            slot = lastAccepted;
            startedAt = now;
        }
    }

    /** Sets an estimate, which counts until the next measurement. */
    void expect(long nanos) {
        expectedNanos = nanos;
    }

    /** Returns true if a round of the present leader has ended. */
    boolean hasMeasured() {
        return hasMeasured;
    }

    /** Returns the duration of the slowest recent round. */
    long nanos() {
        return Math.max(expectedNanos, rounds.nanos());
    }
}
