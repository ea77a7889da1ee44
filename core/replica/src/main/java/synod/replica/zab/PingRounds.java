package synod.replica.zab;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import synod.kernel.NodeId;
import synod.replica.wire.quorum.QuorumPacket;
import synod.replica.wire.quorum.SessionPackets;
import synod.zab.Zab;

/**
 * Proves that a quorum still follows this leader. Each follower, also one of Apache ZooKeeper, returns the zxid of a ping and ignores it
 * otherwise. So a negative zxid can carry the number of a round.
 */
final class PingRounds {
    /** The zxid -1 means "unknown". */
    private static final long BEFORE_FIRST = 1;

    private final NodeId self;
    private final Zab core;
    private final Map<NodeId, Long> answered = new TreeMap<>();
    private long sent = BEFORE_FIRST;
    private boolean isWanted;

    PingRounds(NodeId self, Zab core) {
        this.self = self;
        this.core = core;
    }

    /** Returns a round that has not begun yet. */
    long next() {
        isWanted = true;
        return sent + 1;
    }

    /** Begins the round that was asked for. A round without a quorum needs no repetition: the next report about sessions asks again. */
    void begin(Consumer<QuorumPacket> followers) {
        if (isWanted) {
            isWanted = false;
            answered.put(self, ++sent);
            followers.accept(new QuorumPacket(SessionPackets.PING, -sent, null));
        }
    }

    /** A learner has answered a ping, of a round or of the core. */
    void onAnswer(NodeId learner, long zxid) {
        if (zxid < -BEFORE_FIRST && zxid >= -sent) {
            answered.merge(learner, -zxid, Math::max);
        }
    }

    /** Returns true if no other leader was established when this round began. */
    boolean isConfirmed(long round) {
        Predicate<NodeId> hasAnswered = server -> answered.getOrDefault(server, 0L) >= round;
        return core.members().isQuorum(hasAnswered) && core.newestMembers().isQuorum(hasAnswered);
    }
}
