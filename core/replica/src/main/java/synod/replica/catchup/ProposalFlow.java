package synod.replica.catchup;

import java.util.TreeMap;
import synod.kernel.NodeId;
import synod.multipaxos.Message;
import synod.paxos.Ballot;

/**
 * Holds back a leader's proposals from a peer that is far behind and has stopped taking them. Such a peer drops them for lack of memory, and
 * they would take the bandwidth that it needs to catch up. Repeated proposals pass, because the leader only repeats those that lack a quorum.
 */
public final class ProposalFlow {
    private static final class Peer {
        final Ballot ballot;
        long proposedUpTo;

        /** The peer has answered the proposals up to this slot, or did not get them. */
        long settledUpTo;

        boolean isHeld;

        Peer(Ballot ballot, long slot) {
            this.ballot = ballot;
            this.proposedUpTo = slot;
            this.settledUpTo = slot;
        }
    }

    private final JournalIndex index;
    private final long windowBytes;
    private final TreeMap<NodeId, Peer> peers = new TreeMap<>();

    /** @param windowBytes the maximum size of the leader's open proposals */
    public ProposalFlow(JournalIndex index, long windowBytes) {
        this.index = index;
        this.windowBytes = windowBytes;
    }

    /** Returns true if a proposal should go to a peer. */
    public boolean admits(NodeId to, Message.Accept accept) {
        Peer peer = peers.get(to);
        if (peer == null || !peer.ballot.equals(accept.ballot())) {
            peer = new Peer(accept.ballot(), accept.firstSlot() - 1);
            peers.put(to, peer);
        }
        boolean isRepeated = accept.firstSlot() <= peer.proposedUpTo;
        peer.proposedUpTo =
                Math.max(peer.proposedUpTo, accept.firstSlot() + accept.values().size() - 1);
        return isRepeated || !peer.isHeld;
    }

    /** Notes a message of a peer. */
    public void onMessage(NodeId from, Message message, long chosenUpTo) {
        Peer peer = peers.get(from);
        if (peer == null) {
            return;
        }
        if (message instanceof Message.Accepted accepted) {
            peer.settledUpTo = Math.max(peer.settledUpTo, accepted.lastSlot());
            peer.isHeld = false;
        } else if (message instanceof Message.HeartbeatAck ack) {
            onProgress(peer, ack.chosenUpTo(), chosenUpTo);
        }
    }

    private void onProgress(Peer peer, long learnt, long chosenUpTo) {
        if (!peer.isHeld) {
            // Only slots that were chosen without the peer count. So the peers that form the quorum are never held.
            peer.isHeld = learnt < peer.settledUpTo
                    && peer.settledUpTo < chosenUpTo
                    && index.bytes(learnt + 1, chosenUpTo) > 2 * windowBytes
                    && index.bytes(peer.settledUpTo + 1, chosenUpTo) > windowBytes;
        } else if (learnt >= peer.settledUpTo) {
            // The proposals that the peer has taken have left its memory.
            peer.isHeld = false;
            peer.settledUpTo = peer.proposedUpTo;
        }
    }

    /** Notes a new or broken link. The proposals before it are not on their way any more. */
    public void onLink(NodeId peer) {
        Peer known = peers.get(peer);
        if (known != null) {
            known.isHeld = false;
            known.settledUpTo = known.proposedUpTo;
        }
    }
}
