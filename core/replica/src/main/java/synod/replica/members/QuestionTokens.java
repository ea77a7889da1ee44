package synod.replica.members;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import synod.kernel.NodeId;

/**
 * The numbers of questions about the members. A refusal says that its question has no effect, so a server answers each question only once:
 * a copy could get another verdict.
 */
final class QuestionTokens {
    private static final int REMEMBERED = 16;

    private final Map<NodeId, ArrayDeque<Long>> answered = new TreeMap<>();
    private long last;

    /** Returns the token for a question of this server. */
    long next() {
        return ++last;
    }

    /** Returns true if this server has asked a question with this token. */
    boolean isOwn(long token) {
        return token <= last;
    }

    /** Takes the token of another server's question. Returns false for a copy. */
    boolean take(NodeId from, long token) {
        ArrayDeque<Long> recent = answered.computeIfAbsent(from, peer -> new ArrayDeque<>());
        if (recent.contains(token)) {
            return false;
        }
        recent.addLast(token);
        if (recent.size() > REMEMBERED) {
            recent.removeFirst();
        }
        return true;
    }

    /** Forgets the tokens of a server, which begin again after its restart. */
    void forget(NodeId peer) {
        answered.remove(peer);
    }
}
