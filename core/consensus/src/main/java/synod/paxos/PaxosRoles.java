package synod.paxos;

import java.util.List;
import java.util.TreeSet;
import synod.kernel.NodeId;

/**
 * Roles of the processes that take part in one instance of Paxos. A process may have several roles.
 *
 * @param proposers propose values. Each must also be a learner, because it stops when a value is chosen
 * @param acceptors promise and accept. A value is chosen by more than half of them
 * @param learners learn the chosen value
 * @param policy selects the learners that the acceptors inform
 * @param retryNanos time before a process repeats an unanswered request, in nanoseconds. Up to the same time is added at
 *     random
 */
public record PaxosRoles(
        List<NodeId> proposers, List<NodeId> acceptors, List<NodeId> learners, LearnerPolicy policy, long retryNanos) {
    /** @throws IllegalArgumentException if the roles contradict each other */
    public PaxosRoles {
        require(!acceptors.isEmpty(), "there must be at least one acceptor");
        require(new TreeSet<>(acceptors).size() == acceptors.size(), "an acceptor is listed twice: " + acceptors);
        require(learners.containsAll(proposers), "every proposer must be a learner");
        require(learners.containsAll(policy.distinguished(learners)), "every distinguished learner must be a learner");
        require(
                learners.isEmpty() || !policy.distinguished(learners).isEmpty(),
                "there must be at least one distinguished learner");
        require(retryNanos > 0, "retryNanos must be positive");
    }

    /** Returns roles in which every process is proposer, acceptor and learner. */
    public static PaxosRoles ofPeers(List<NodeId> everyone, long retryNanos) {
        return new PaxosRoles(everyone, everyone, everyone, new LearnerPolicy.Everyone(), retryNanos);
    }

    /** Returns the size of a majority. Two majorities always have a common acceptor. */
    static int majority(List<NodeId> acceptors) {
        return acceptors.size() / 2 + 1;
    }

    /** Returns all acceptors and learners in ascending order, each once. */
    List<NodeId> everyone() {
        TreeSet<NodeId> all = new TreeSet<>(acceptors);
        all.addAll(learners);
        return List.copyOf(all);
    }

    private static void require(boolean isValid, String problem) {
        if (!isValid) {
            throw new IllegalArgumentException(problem);
        }
    }
}
