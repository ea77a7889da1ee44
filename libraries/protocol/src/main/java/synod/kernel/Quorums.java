package synod.kernel;

/**
 * Decides which sets of voters are quorums. A set is a bit mask: bit {@code i} stands for the voter with index {@code
 * i} in the membership.
 *
 * <p>Every prepare quorum has a common voter with every accept quorum. Howard, Malkhi, Spiegelman, <i>Flexible Paxos:
 * Quorum Intersection Revisited</i> (2016), prove that this is sufficient: two accept quorums may have no common voter.
 * The constructor of each implementation refuses arguments that violate this rule.
 *
 * <p>A set that contains a quorum is a quorum.
 */
public sealed interface Quorums permits MajorityQuorums, WeightedQuorums, HierarchicalQuorums, FlexibleQuorums {
    /** Maximum number of voters in a mask. */
    int MAX_VOTERS = 64;

    /** Returns the number of voters. */
    int voters();

    /** Returns true if these voters are a quorum for phase 1. */
    boolean isPrepareQuorum(long set);

    /** Returns true if these voters are a quorum for phase 2. They also confirm the lease of a leader. */
    boolean isAcceptQuorum(long set);

    /** Returns the mask of all voters. */
    default long allVoters() {
        return voters() == MAX_VOTERS ? -1L : (1L << voters()) - 1;
    }

    /**
     * Returns true if the voters in {@code answered} know everything that the voter {@code recovering} can have taken
     * part in. For this, they need a common voter, other than {@code recovering}, with every quorum: the remaining
     * voters must not contain a quorum. They must also be a quorum or more than half of the other voters, so that
     * two recoveries have a common witness. For majorities, the first condition implies the second.
     *
     * @param answered the voters that answered; must not contain {@code recovering}
     * @param recovering index of the voter that has lost its promises
     */
    default boolean isRecoveryQuorum(long answered, int recovering) {
        long others = allVoters() & ~(1L << recovering);
        long silent = allVoters() & ~answered;
        return (answered & ~others) == 0
                && (2 * Long.bitCount(answered) > voters() - 1
                        || (isPrepareQuorum(answered) && isAcceptQuorum(answered)))
                && !isPrepareQuorum(silent)
                && !isAcceptQuorum(silent);
    }

    /**
     * Returns the argument.
     *
     * @throws IllegalArgumentException if {@code voters} is not 1 to 64
     */
    static int checkedVoters(int voters) {
        if (voters < 1 || voters > MAX_VOTERS) {
            throw new IllegalArgumentException("there must be 1 to " + MAX_VOTERS + " voters, not " + voters);
        }
        return voters;
    }
}
