package synod.zab;

import java.util.function.Predicate;
import synod.kernel.HierarchicalQuorums;
import synod.kernel.Membership;
import synod.kernel.NodeId;

/**
 * The members of an ensemble with their version. Two lists with the same version are the same list.
 *
 * @param version the zxid of the change; {@code (epoch, 0)} for the list that the first leader has confirmed; 0 before
 */
public record ZabMembers(long version, Membership membership) {
    /** Returns true if the voters that pass a test are a quorum. */
    public boolean isQuorum(Predicate<NodeId> counts) {
        long voters = 0;
        for (int i = 0; i < membership.voters().size(); i++) {
            voters |= counts.test(membership.voters().get(i).id()) ? 1L << i : 0;
        }
        return membership.quorums().isAcceptQuorum(voters);
    }

    /** Returns true for a voter whose weight is above 0. */
    boolean mayLead(NodeId server) {
        int index = membership.indexOf(server);
        return index >= 0
                && !(membership.quorums() instanceof HierarchicalQuorums groups
                        && groups.weights().get(index) == 0);
    }
}
