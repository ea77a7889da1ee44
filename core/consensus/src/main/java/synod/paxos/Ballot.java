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
        return round + "." + node;
    }
}
