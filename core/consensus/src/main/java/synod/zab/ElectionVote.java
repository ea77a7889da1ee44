package synod.zab;

/**
 * Vote for a leader.
 *
 * @param leader number of the proposed leader, or {@link #NOBODY}
 * @param zxid last logged transaction of the proposed leader
 * @param round round of the election, which only the members of one election compare
 * @param peerEpoch epoch of the last leader whose history the proposed leader has stored
 */
public record ElectionVote(long leader, long zxid, long round, long peerEpoch) {
    /** Proposed leader in the first vote of an observer. Every other vote is better. */
    public static final long NOBODY = Long.MIN_VALUE;

    /** Returns the first vote of an observer. */
    static ElectionVote ofObserver(long round) {
        return new ElectionVote(NOBODY, Long.MIN_VALUE, round, Long.MIN_VALUE);
    }

    /** Returns true if this vote is better: epoch, then zxid, then number of the server. The round does not count. */
    boolean beats(ElectionVote other) {
        if (peerEpoch != other.peerEpoch) {
            return peerEpoch > other.peerEpoch;
        }
        return zxid != other.zxid ? zxid > other.zxid : leader > other.leader;
    }

    /**
     * Returns true if two votes of settled servers name the same leadership. Their zxids and rounds may differ, because
     * servers join a leader at different times.
     */
    boolean isSameLeadership(ElectionVote other) {
        return leader == other.leader && peerEpoch == other.peerEpoch;
    }

    ElectionVote withRound(long number) {
        return new ElectionVote(leader, zxid, number, peerEpoch);
    }

    ElectionVote withPeerEpoch(long epoch) {
        return new ElectionVote(leader, zxid, round, epoch);
    }
}
