package synod.replica.identity;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.identity.links.LinkTable;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.PeerMessage;

/** Decides when a server that remembers a quorum is an old copy after all, and when old copies may elect a leader. */
final class OldCopyRules {
    private OldCopyRules() {}

    /**
     * Returns true if the vote of this server is useless: the others work without it, or every quorum needs a member that contradicts its
     * starts. That is a virtual machine which was reverted with its memory. A server that only waits for a stopped voter keeps its vote,
     * because the contradicting member may have run on data of a staging system.
     */
    static boolean isExcluded(long now, PaxosReplica node, LinkTable links, QuorumLoss loss) {
        Predicate<NodeId> mayVote = voter -> {
            PeerMessage.CopyReport copy = loss.of(now, voter);
            return !links.contradicts(voter) && (copy == null || copy.isVoting());
        };
        return loss.lostNanos(now) >= Diagnosis.LASTING_NANOS
                && (loss.hasOtherQuorum(now) || !node.membership().isQuorum(mayVote));
    }

    /**
     * Returns true if every voter is connected and has data, and too few of them have a vote to let this one recover. That follows the
     * restore of a cold backup which has copied each server in turn.
     */
    static boolean allowsElection(long now, NodeId self, PaxosReplica node, QuorumLoss loss) {
        Membership members = node.membership();
        List<NodeId> others = members.voters().stream()
                .map(Member::id)
                .filter(voter -> !voter.equals(self))
                .toList();
        for (NodeId voter : others) {
            PeerMessage.CopyReport copy = loss.of(now, voter);
            if (copy == null
                    || !hasData(copy)
                    || copy.hasQuorum()
                    || !node.linkedLevels().containsKey(voter)) {
                return false;
            }
        }
        List<NodeId> intact = others.stream()
                .filter(voter -> Objects.requireNonNull(loss.of(now, voter)).isVoting())
                .toList();
        // A single old copy recovers from the others, or waits for an operator.
        return node.log().matchesLogs()
                && intact.size() < others.size()
                && !QuorumProbe.canReplace(members, self, intact::contains);
    }

    static boolean hasData(PeerMessage.CopyReport copy) {
        return copy.hasCluster() && copy.lastSlot() > 0;
    }
}
