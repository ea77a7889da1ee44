package synod.multipaxos;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.Bytes;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Quorums;

/**
 * The voters of an ensemble and their quorums. Two servers may count votes together only if their lists are equal,
 * because quorums of different lists may have no common voter.
 *
 * @param voters in ascending order
 * @param quorums quorums of these voters
 */
public record VoterList(List<NodeId> voters, Quorums quorums) {
    /** Copies the list. */
    public VoterList {
        voters = List.copyOf(voters);
    }

    /** Returns the voters of a membership, without priorities and observers. */
    public static VoterList of(Membership membership) {
        return new VoterList(membership.voters().stream().map(Member::id).toList(), membership.quorums());
    }

    /** Returns the voters that have a disk id. */
    static VoterList of(NodeNumbers diskIds, Quorums quorums) {
        List<NodeId> voters = new ArrayList<>();
        for (int i = 0; i < diskIds.size(); i++) {
            voters.add(diskIds.nodeAt(i));
        }
        return new VoterList(voters, quorums);
    }

    /** Returns a membership of these voters, with equal priority. Observers that vote are left out. */
    public Membership membership(List<NodeId> observers, Bytes addresses) {
        return new Membership(
                voters.stream().map(voter -> new Member(voter, 0)).toList(),
                observers.stream().filter(node -> !voters.contains(node)).toList(),
                quorums,
                addresses);
    }

    /** Returns the list for an operator, see {@link Membership#votersText()}. */
    @Override
    public String toString() {
        return Membership.votersText(voters, quorums);
    }
}
