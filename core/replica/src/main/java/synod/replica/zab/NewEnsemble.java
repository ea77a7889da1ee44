package synod.replica.zab;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.zab.Message;
import synod.zab.ServerState;

/**
 * Detects that no voter has data. A server without data must not help to elect a leader: it may have lost transactions that it
 * has acknowledged, and together with a server that never had them it would be a quorum. In a new ensemble, no voter has data.
 */
final class NewEnsemble {
    private final int others;
    private final Map<NodeId, Message.Notification> empty = new TreeMap<>();

    /** @param self a voter without data */
    NewEnsemble(Membership membership, NodeId self) {
        others = membership.voters().size() - (membership.indexOf(self) >= 0 ? 1 : 0);
    }

    /**
     * Takes the vote of another voter. A server with data votes for one that has at least the same epoch and zxid.
     *
     * <p>An epoch without a transaction is no data: the first leader can store its epoch and crash before any other server has
     * done so. But a server with an epoch and an unknown history has lost its data.
     */
    void onVote(NodeId from, Message.Notification vote) {
        long zxid = vote.vote().zxid();
        boolean isEmpty = vote.state() == ServerState.LOOKING
                && (zxid == 0 || (zxid < 0 && vote.vote().peerEpoch() <= 0));
        if (isEmpty) {
            empty.put(from, vote);
        } else {
            empty.remove(from);
        }
    }

    /** Passes the last vote of each voter without data to an action. */
    void forEachVote(BiConsumer<NodeId, Message.Notification> action) {
        empty.forEach(action);
    }

    /** Returns true if no voter has data. */
    boolean isConfirmed() {
        return empty.size() == others;
    }
}
