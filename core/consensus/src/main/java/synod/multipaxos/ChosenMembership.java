package synod.multipaxos;

import synod.kernel.Membership;
import synod.paxos.Ballot;

/**
 * A membership that was chosen in the log. It replaces the earlier one for all later slots.
 *
 * @param slot the slot of its {@link Value.Configure}
 * @param ballot a ballot that is not below the one under which the slot was chosen. Every leader of this membership uses a
 *     higher ballot
 * @param membership the members
 * @param diskIds the disk id of each voter when it became a voter; none for a voter that has recovered since
 * @param generations the generation of each voter. A new voter has a higher one than all earlier disks of its number
 */
public record ChosenMembership(
        long slot, Ballot ballot, Membership membership, NodeNumbers diskIds, NodeNumbers generations) {}
