package synod.multipaxos;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Quorums;
import synod.paxos.Ballot;

/**
 * Lookup tables for the newest membership that this node knows to be chosen. {@link Roles} replaces the membership
 * between two events, and ends all roles that have counted votes of the earlier one.
 */
final class MembershipIndex {
    private final NodeId self;
    private Membership membership;

    /** The membership as it was chosen, or null for the first one. */
    private @Nullable ChosenMembership chosen;

    private int[] indexes = new int[0];
    private final List<NodeId> voters = new ArrayList<>();
    private final List<NodeId> otherVoters = new ArrayList<>();
    private final List<NodeId> others = new ArrayList<>();

    /** Creates the index of the first membership. */
    MembershipIndex(NodeId self, Membership membership) {
        this.self = self;
        this.membership = membership;
        build();
    }

    /** Replaces the membership. */
    void set(ChosenMembership newest) {
        MembershipRule.REPLACES_CURRENT.require(newest.slot() > slot(), newest.slot());
        chosen = newest;
        membership = newest.membership();
        build();
    }

    private void build() {
        voters.clear();
        otherVoters.clear();
        others.clear();
        indexes = new int[highest(membership) + 1];
        Arrays.fill(indexes, -1);
        for (Member member : membership.voters()) {
            indexes[member.id().value()] = voters.size();
            voters.add(member.id());
            if (!member.id().equals(self)) {
                otherVoters.add(member.id());
            }
        }
        others.addAll(otherVoters);
        for (NodeId observer : membership.observers()) {
            if (!observer.equals(self)) {
                others.add(observer);
            }
        }
    }

    private static int highest(Membership membership) {
        return membership.voters().stream()
                .mapToInt(member -> member.id().value())
                .max()
                .orElse(0);
    }

    NodeId self() {
        return self;
    }

    Membership membership() {
        return membership;
    }

    /** Returns the slot in which the membership was chosen; 0 for the first one. */
    long slot() {
        return chosen == null ? 0 : chosen.slot();
    }

    /** Returns the membership as it was chosen, or null for the first one. */
    @Nullable
    ChosenMembership chosen() {
        return chosen;
    }

    /** Returns the ballot under which the membership was chosen; {@link Ballot#ZERO} for the first one. */
    Ballot ballot() {
        return chosen == null ? Ballot.ZERO : chosen.ballot();
    }

    /** Returns the generation that the membership lists for a voter. */
    long generation(NodeId voter) {
        return chosen == null ? 0 : chosen.generations().of(voter);
    }

    Quorums quorums() {
        return membership.quorums();
    }

    /** Returns the voters, in the order of their indexes. */
    List<NodeId> voters() {
        return voters;
    }

    /** Returns the voters except this node. */
    List<NodeId> otherVoters() {
        return otherVoters;
    }

    /** Returns all voters and observers except this node, voters first. */
    List<NodeId> others() {
        return others;
    }

    boolean isMember(NodeId node) {
        return node.equals(self) || others.contains(node);
    }

    boolean isVoter(NodeId node) {
        return indexOf(node) >= 0;
    }

    /** Returns true if this node is a voter. */
    boolean isVoter() {
        return isVoter(self);
    }

    /** Returns the index of a voter, or -1 for any other node. */
    int indexOf(NodeId node) {
        return node.value() < indexes.length ? indexes[node.value()] : -1;
    }

    /** Returns the bit of a voter in a mask, or 0 for any other node. */
    long bit(NodeId node) {
        int index = indexOf(node);
        return index < 0 ? 0 : 1L << index;
    }

    /** Returns true if this node is the only voter. */
    boolean isAlone() {
        return voters.size() == 1 && isVoter();
    }

    /** Returns true if this node alone is a prepare quorum. There may be other voters. */
    boolean isPrepareQuorumAlone() {
        return quorums().isPrepareQuorum(bit(self));
    }

    /** Returns true if all other voters together know everything that this voter took part in. */
    boolean canRecover() {
        return quorums().isRecoveryQuorum(quorums().allVoters() & ~bit(self), indexOf(self));
    }

    /** Returns the number of voters with the priority of this node that come between another voter and it, in the cycle of all voters. */
    int placeAfter(NodeId other) {
        List<Member> all = membership.voters();
        int own = indexOf(self);
        int from = indexOf(other);
        int place = 0;
        for (int i = (from + 1) % all.size(); own >= 0 && from != own && i != own; i = (i + 1) % all.size()) {
            place += all.get(i).priority() == all.get(own).priority() ? 1 : 0;
        }
        return place;
    }

    /** Returns the number of different priorities above that of this node. */
    int rank() {
        int index = indexOf(self);
        if (index < 0) {
            return 0;
        }
        int own = membership.voters().get(index).priority();
        return (int) membership.voters().stream()
                .mapToInt(Member::priority)
                .filter(priority -> priority > own)
                .distinct()
                .count();
    }
}
