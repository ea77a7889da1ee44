package synod.multipaxos;

import synod.kernel.NodeId;

/**
 * Decides when an ensemble may be founded without all its voters. A voter that this node has reached may have data, so the founding waits
 * for it, also after the end of the connection. {@code docs/internals/decisions/0079-a-policy-lets-service-precede-membership.md} has the reasons.
 */
final class QuorumFounding {
    /** The voters get this many requests to show up. A clock would also count the time in which this node does not run. */
    static final int PATIENT_ROUNDS = 50;

    private final MembershipIndex members;
    private long reached;
    private int rounds;

    QuorumFounding(MembershipIndex members) {
        this.members = members;
        this.reached = members.bit(members.self());
    }

    void onReached(NodeId node) {
        reached |= members.bit(node);
    }

    /** This node has asked all voters once more. */
    void onRound() {
        rounds = Math.min(PATIENT_ROUNDS, rounds + 1);
    }

    /** Returns true if this node has the lowest number in a quorum, and has waited for the other voters. */
    boolean isFounder() {
        return rounds == PATIENT_ROUNDS
                && Long.lowestOneBit(reached) == members.bit(members.self())
                && members.quorums().isPrepareQuorum(reached)
                && members.quorums().isAcceptQuorum(reached);
    }

    /** Returns true if this node may found the ensemble with the voters that follow it. */
    boolean isEnough(NodeNumbers answered) {
        return isFounder()
                && members.otherVoters().stream()
                        .allMatch(voter -> (reached & members.bit(voter)) == 0 || answered.of(voter) != 0);
    }
}
