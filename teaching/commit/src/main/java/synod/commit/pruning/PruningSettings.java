package synod.commit.pruning;

import java.util.List;
import synod.kernel.NodeId;

/**
 * Settings of outcome pruning.
 *
 * @param processes all processes that can be participants or acceptors; equal at all processes
 * @param lag number of newer transactions of the same origin after which a transaction may be refused; 0 or more
 * @param every number of new transactions between two rounds; 1 or more
 */
public record PruningSettings(List<NodeId> processes, long lag, long every) {
    /** @throws IllegalArgumentException if {@code lag} or {@code every} is out of range */
    public PruningSettings {
        processes = List.copyOf(processes);
        if (lag < 0 || every < 1) {
            throw new IllegalArgumentException(
                    "the lag must be 0 or more and the interval 1 or more, not " + lag + " and " + every);
        }
    }

    /** Returns the defaults: a lag of 256 transactions, and a round for every 128. */
    public static PruningSettings of(List<NodeId> processes) {
        return new PruningSettings(processes, 256, 128);
    }
}
