package synod.replica.zab;

import java.util.TreeSet;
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
    private final TreeSet<NodeId> empty = new TreeSet<>();

    /** @param self a voter without data */
    NewEnsemble(Membership membership, NodeId self) {
        others = membership.voters().size() - (membership.indexOf(self) >= 0 ? 1 : 0);
    }

    /** Takes the vote of another voter. A server with data votes for one that has at least the same epoch and zxid. */
    void onVote(NodeId from, Message.Notification vote) {
        boolean isEmpty = vote.state() == ServerState.LOOKING
                && vote.vote().peerEpoch() <= 0
                && vote.vote().zxid() <= 0;
        if (isEmpty) {
            empty.add(from);
        } else {
            empty.remove(from);
        }
    }

    /** Returns true if no voter has data. */
    boolean isConfirmed() {
        return empty.size() == others;
    }
}
