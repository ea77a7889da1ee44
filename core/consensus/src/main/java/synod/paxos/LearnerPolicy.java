package synod.paxos;

import java.util.List;
import synod.kernel.NodeId;

/**
 * Choice of the learners that the acceptors inform (<i>Paxos Made Simple</i>, section 2.3). These <i>distinguished</i>
 * learners inform the other learners.
 *
 * <p>With <i>a</i> acceptors, <i>l</i> learners and <i>d</i> distinguished learners, one value costs <i>a·d + d·(l - d)</i>
 * messages:
 *
 * <ul>
 *   <li>{@link Everyone}: <i>a·l</i> messages, and each learner knows the value after one message delay.
 *   <li>{@link One}: <i>a + l - 1</i> messages and two message delays. A slow distinguished learner delays all others.
 *   <li>{@link Several}: a compromise between the two.
 * </ul>
 */
public sealed interface LearnerPolicy {
    /** Returns the learners that the acceptors inform. */
    List<NodeId> distinguished(List<NodeId> learners);

    /** Returns the learners that {@code learner} informs after it has counted a majority. */
    default List<NodeId> informedBy(NodeId learner, List<NodeId> learners) {
        List<NodeId> distinguished = distinguished(learners);
        if (!distinguished.contains(learner)) {
            return List.of();
        }
        return learners.stream().filter(other -> !distinguished.contains(other)).toList();
    }

    /** Each acceptor informs each learner. */
    record Everyone() implements LearnerPolicy {
        @Override
        public List<NodeId> distinguished(List<NodeId> learners) {
            return learners;
        }
    }

    /** Each acceptor informs one learner, which informs the others. */
    record One(NodeId learner) implements LearnerPolicy {
        @Override
        public List<NodeId> distinguished(List<NodeId> learners) {
            return List.of(learner);
        }
    }

    /** Each acceptor informs some learners, and each of these informs the others. */
    record Several(List<NodeId> some) implements LearnerPolicy {
        @Override
        public List<NodeId> distinguished(List<NodeId> learners) {
            return some;
        }
    }
}
