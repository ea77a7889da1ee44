package synod.kernel;

/**
 * Quorums with more than half of the voters, for both phases.
 *
 * @param voters number of voters, 1 to 64
 */
public record MajorityQuorums(int voters) implements Quorums {
    /** @throws IllegalArgumentException if {@code voters} is not 1 to 64 */
    public MajorityQuorums {
        Quorums.checkedVoters(voters);
    }

    @Override
    public boolean isPrepareQuorum(long set) {
        return 2 * Long.bitCount(set & allVoters()) > voters;
    }

    @Override
    public boolean isAcceptQuorum(long set) {
        return isPrepareQuorum(set);
    }
}
