package synod.kernel;

/**
 * Quorums of different sizes for the two phases. A smaller accept quorum makes the frequent phase 2 cheaper, and the
 * rare phase 1 needs more voters in return.
 *
 * @param voters number of voters, 1 to 64
 * @param prepareSize number of voters in a quorum of phase 1
 * @param acceptSize number of voters in a quorum of phase 2
 */
public record FlexibleQuorums(int voters, int prepareSize, int acceptSize) implements Quorums {
    /**
     * @throws IllegalArgumentException if a quorum of one phase could have no common voter with a quorum of the other
     *     phase
     */
    public FlexibleQuorums {
        Quorums.checkedVoters(voters);
        if (prepareSize < 1 || prepareSize > voters || acceptSize < 1 || acceptSize > voters) {
            throw new IllegalArgumentException("quorums of " + prepareSize + " (prepare) and " + acceptSize
                    + " (accept) are not possible with " + voters + " voters");
        }
        if (prepareSize + acceptSize <= voters) {
            throw new IllegalArgumentException("quorums may have no common voter (ML8 QUORUMS_MEET): " + prepareSize
                    + " (prepare) + " + acceptSize + " (accept) must be more than " + voters + " voters");
        }
    }

    @Override
    public boolean isPrepareQuorum(long set) {
        return Long.bitCount(set & allVoters()) >= prepareSize;
    }

    @Override
    public boolean isAcceptQuorum(long set) {
        return Long.bitCount(set & allVoters()) >= acceptSize;
    }
}
