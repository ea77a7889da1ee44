package synod.kernel;

import java.util.List;

/**
 * Quorums with more than half of the total weight, for both phases. A voter with weight zero does not count.
 *
 * @param weights the weight of each voter, by index; none is negative, and at least one is positive
 */
public record WeightedQuorums(List<Integer> weights) implements Quorums {
    /** @throws IllegalArgumentException if a weight is negative, or if all weights are zero */
    public WeightedQuorums {
        weights = List.copyOf(weights);
        Quorums.checkedVoters(weights.size());
        for (int weight : weights) {
            if (weight < 0) {
                throw new IllegalArgumentException("a weight must not be negative, but is " + weight);
            }
        }
        if (weightOf(weights, -1L) == 0) {
            throw new IllegalArgumentException("all weights are zero, so no set of voters could be a quorum");
        }
    }

    @Override
    public int voters() {
        return weights.size();
    }

    @Override
    public boolean isPrepareQuorum(long set) {
        return 2 * weightOf(weights, set) > weightOf(weights, -1L);
    }

    @Override
    public boolean isAcceptQuorum(long set) {
        return isPrepareQuorum(set);
    }

    private static long weightOf(List<Integer> weights, long set) {
        long sum = 0;
        for (int i = 0; i < weights.size(); i++) {
            if ((set >>> i & 1) != 0) {
                sum += weights.get(i);
            }
        }
        return sum;
    }
}
