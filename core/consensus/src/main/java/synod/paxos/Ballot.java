package synod.paxos;

/**
 * Number of a proposal. Ballots are ordered by round and then by node. Each proposer uses only ballots with its own node
 * number, so two proposers never use the same ballot.
 *
 * @param round 1 or higher for all ballots that compete. Round 0 is used by {@link #ZERO}, and in Paxos Commit by the
 *     proposer that owns an instance from the start
 * @param node the number of the server that proposes; 0 only in {@link #ZERO}
 */
public record Ballot(long round, int node) implements Comparable<Ballot> {
    /** Lower than every ballot that is used. */
    public static final Ballot ZERO = new Ballot(0, 0);

    /** The number of low bits that are random in the round of a {@linkplain #next salted} ballot. */
    private static final int SALT_BITS = 30;

    private static final long SALT_MASK = (1L << SALT_BITS) - 1;

    /** Returns a ballot of the next election. Its random part keeps it unique even if the proposer has forgotten its earlier ballots. */
    public Ballot next(int proposer, long salt) {
        return new Ballot((election() + 1) << SALT_BITS | (salt & SALT_MASK), proposer);
    }

    /** Returns the round without its random part. */
    public long election() {
        return round > SALT_MASK ? round >>> SALT_BITS : round;
    }

    @Override
    public int compareTo(Ballot other) {
        int byRound = Long.compare(round, other.round);
        return byRound != 0 ? byRound : Integer.compare(node, other.node);
    }

    /** Returns true if this ballot is lower than {@code other}. */
    public boolean isBelow(Ballot other) {
        return compareTo(other) < 0;
    }

    /** Returns true if this ballot is higher than {@code other}. */
    public boolean isAbove(Ballot other) {
        return compareTo(other) > 0;
    }

    @Override
    public String toString() {
        return election() + "." + node;
    }
}
