package synod.replica.zab;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.zab.ElectionVote;
import synod.zab.Message;
import synod.zab.ServerState;
import synod.zab.Zxid;

/**
 * Detects that no voter has data. A server without data must not help to elect a leader: it may have lost transactions that it
 * has acknowledged, and together with a server that never had them it would be a quorum. In a new ensemble, no voter has data.
 *
 * <p>Each voter then stores that its history is empty, and the first election waits until all have done so. Otherwise a voter that
 * crashes early would look like a lost disk, and a single bad disk beside it would leave no quorum.
 */
final class NewEnsemble {
    /**
     * The epoch in the votes of a voter that has yet to store its empty history. Nobody waits for other voters with an unknown history,
     * because they need a leader: those with a damaged journal, and those of Apache ZooKeeper.
     */
    private static final long UNSTORED = -1;

    private final int others;
    private final Map<NodeId, Message.Notification> lastVotes = new TreeMap<>();
    private final long patienceNanos;
    private long waitEndsAt = Long.MAX_VALUE;

    /**
     * @param self a voter without data
     * @param patienceNanos the longest wait for the others to store their histories. One with a hung disk or a dead link never does
     */
    NewEnsemble(Membership membership, NodeId self, long patienceNanos) {
        this.patienceNanos = patienceNanos;
        others = membership.voters().size() - (membership.indexOf(self) >= 0 ? 1 : 0);
    }

    /** Takes the vote of another voter. */
    void onVote(NodeId from, Message.Notification vote) {
        lastVotes.put(from, vote);
    }

    /** Passes the last vote of each voter to an action. */
    void forEachVote(BiConsumer<NodeId, Message.Notification> action) {
        lastVotes.forEach(action);
    }

    /** Returns true if no voter has data. */
    boolean isConfirmed() {
        return lastVotes.size() == others && lastVotes.values().stream().allMatch(NewEnsemble::isEmpty);
    }

    /**
     * A server with data votes for one that has at least the same epoch and zxid.
     *
     * <p>An epoch without a transaction is no data: a first leader of Apache ZooKeeper or of an older release does not wait
     * for the other voters. But a server with an epoch and an unknown history has lost its data.
     */
    private static boolean isEmpty(Message.Notification vote) {
        long zxid = vote.vote().zxid();
        return vote.state() == ServerState.LOOKING
                && (zxid == 0 || (zxid < 0 && vote.vote().peerEpoch() <= 0));
    }

    /**
     * Returns true if no other voter has yet to store its history, or one of them shows that the first election has begun. Call it once
     * this server has a history: the first call begins the wait.
     */
    boolean mayElect(long now) {
        waitEndsAt = Math.min(waitEndsAt, now + patienceNanos);
        return now >= waitEndsAt
                || lastVotes.values().stream().anyMatch(NewEnsemble::hasElected)
                || (lastVotes.size() == others && lastVotes.values().stream().noneMatch(NewEnsemble::isUnstored));
    }

    /** Returns the vote that this server sends instead of that of its core. */
    static ElectionVote announce(ElectionVote own) {
        return own.zxid() == Zxid.UNKNOWN ? new ElectionVote(own.leader(), own.zxid(), own.round(), UNSTORED) : own;
    }

    private static boolean isUnstored(Message.Notification vote) {
        return vote.vote().peerEpoch() == UNSTORED;
    }

    private static boolean hasElected(Message.Notification vote) {
        return !isEmpty(vote) || vote.vote().peerEpoch() > 0;
    }
}
