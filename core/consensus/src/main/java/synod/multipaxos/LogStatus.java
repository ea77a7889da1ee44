package synod.multipaxos;

import org.jspecify.annotations.Nullable;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/**
 * The state of a replica of the log, without the facts that change with each write. One instance serves until a component changes.
 *
 * @param leader the leader, as far as this replica knows. A new leader names itself before it is established
 * @param ballot the ballot of that leader, or the highest known one
 * @param isLeading true if this replica leads and is established: all inherited slots and its own first value are chosen
 * @param isVoting false for an observer, before the ensemble is formed, and during a recovery
 * @param isOldCopy true from {@link Notice.OldCopyRevealed} until this replica has caught up with what it has forgotten
 * @param isInDoubt true if this replica may have lost early votes
 * @param isReplaying true while it delivers the journal that it has found at its start. It takes no part in the protocol meanwhile
 * @param missingSlots the number of slots that are known to be chosen, and that are not delivered here
 * @param roundNanos the time from a proposal until this replica knows that it is chosen, in the slowest recent case
 * @param unheardNanos for how long the leader has not heard this replica although this replica hears it; 0 without such a leader
 * @param membership the newest membership that this replica knows
 * @param chosenMembership the membership after the last delivered slot; null for the first one. Snapshots contain it
 * @param identity the identity of this replica, as far as it knows
 */
public record LogStatus(
        @Nullable NodeId leader,
        Ballot ballot,
        boolean isLeading,
        boolean isVoting,
        boolean isOldCopy,
        boolean isInDoubt,
        boolean isReplaying,
        long missingSlots,
        long roundNanos,
        long unheardNanos,
        Membership membership,
        @Nullable ChosenMembership chosenMembership,
        ReplicaIdentity identity) {
    /** Returns the last status if it has these components, and otherwise a new one. */
    @SuppressWarnings("ReferenceEquality") // This runs in each step. An equal object only causes an equal status.
    static LogStatus of(
            @Nullable LogStatus last,
            @Nullable NodeId leader,
            Ballot ballot,
            boolean isLeading,
            boolean isVoting,
            boolean isOldCopy,
            boolean isInDoubt,
            boolean isReplaying,
            long missingSlots,
            long roundNanos,
            long unheardNanos,
            Membership membership,
            @Nullable ChosenMembership chosenMembership,
            ReplicaIdentity identity) {
        if (last != null
                && last.leader == leader
                && last.ballot == ballot
                && last.isLeading == isLeading
                && last.isVoting == isVoting
                && last.isOldCopy == isOldCopy
                && last.isInDoubt == isInDoubt
                && last.isReplaying == isReplaying
                && last.missingSlots == missingSlots
                && last.roundNanos == roundNanos
                && last.unheardNanos == unheardNanos
                && last.membership == membership
                && last.chosenMembership == chosenMembership
                && last.identity == identity) {
            return last;
        }
        return new LogStatus(
                leader,
                ballot,
                isLeading,
                isVoting,
                isOldCopy,
                isInDoubt,
                isReplaying,
                missingSlots,
                roundNanos,
                unheardNanos,
                membership,
                chosenMembership,
                identity);
    }
}
