package synod.multipaxos;

import synod.kernel.NodeId;

/**
 * Decides which votes may be counted together. Each vote contains the generations that its voter knows, including its
 * own. A vote does not count if another vote knows a newer generation of its voter. If no voter has ever lost its
 * promises, the generations are empty and the check costs one comparison.
 *
 * <p>The proof is in {@code docs/internals/decisions/0003-voters-recover-before-they-vote.md}.
 */
final class VoteFilter {
    private final MembershipIndex members;
    private NodeNumbers known;

    /** @param known the generations that this node knows */
    VoteFilter(MembershipIndex members, NodeNumbers known) {
        this.members = members;
        this.known = known;
    }

    /** Returns the newest known generations. */
    NodeNumbers known() {
        return known;
    }

    /** Returns true if no newer generation of the voter is known than the one in its vote. */
    boolean isCurrent(NodeId voter, NodeNumbers theirs) {
        return known.isEmpty() || theirs.of(voter) >= known.of(voter);
    }

    /** Returns true if no newer generation of the voter is known than this one. */
    boolean isCurrent(NodeId voter, long generation) {
        return known.isEmpty() || generation >= known.of(voter);
    }

    /** Returns true if the vote of another voter and that of this node may be counted together, and are an accept quorum. */
    boolean isQuorumWithSelf(NodeId voter, NodeNumbers theirs) {
        NodeId self = members.self();
        return members.quorums().isAcceptQuorum(members.bit(self) | members.bit(voter))
                && isCurrent(voter, theirs)
                && theirs.of(self) <= known.of(self);
    }

    /** Adds the generations that a voter knows. Returns the voters whose earlier votes no longer count. */
    long raise(NodeNumbers theirs) {
        if (theirs.isEmpty()) {
            return 0;
        }
        long raised = 0;
        for (int i = 0; i < theirs.size(); i++) {
            if (theirs.numberAt(i) > known.of(theirs.nodeAt(i))) {
                raised |= members.bit(theirs.nodeAt(i));
            }
        }
        known = known.max(theirs);
        return raised;
    }
}
