package synod.multipaxos;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.MajorityQuorums;
import synod.kernel.NodeId;
import synod.kernel.Quorums;

/**
 * Identity of a replica, as far as its own disk knows. It is written to the journal as a whole after each change.
 * {@code docs/internals/decisions/0003-voters-recover-before-they-vote.md} explains the need for it.
 *
 * @param diskId random number of this data folder, never 0
 * @param founderDiskIds disk ids of the founder that this replica answered before the ensemble was formed, oldest
 *     first; only the last one is valid
 * @param diskIds disk id of each voter when the ensemble was formed; empty before
 * @param quorums quorums of the ensemble when it was formed; null before, and on a replica that joined later. Together
 *     with the nodes in {@code diskIds} they record the first voters
 * @param membership the newest membership that replaced the first one, as far as this replica knows; null for none
 * @param generations number of times that each voter has lost its promises and recovered, as far as this replica knows,
 *     including its own
 * @param isVoting false before the ensemble is formed and during a recovery
 * @param standIn the node with the last of {@code founderDiskIds}, if that is not the lowest voter; null once the ensemble is formed
 */
public record ReplicaIdentity(
        long diskId,
        List<Long> founderDiskIds,
        NodeNumbers diskIds,
        @Nullable Quorums quorums,
        @Nullable ChosenMembership membership,
        NodeNumbers generations,
        boolean isVoting,
        @Nullable NodeId standIn) {
    /** Identity of a new replica. */
    public static final ReplicaIdentity UNKNOWN =
            new ReplicaIdentity(0, List.of(), NodeNumbers.NONE, null, null, NodeNumbers.NONE, false);

    /** @throws IllegalArgumentException if {@code diskIds} and {@code quorums} do not have the same number of voters */
    public ReplicaIdentity {
        founderDiskIds = List.copyOf(founderDiskIds);
        boolean isJoined = quorums == null && membership != null;
        if (!isJoined && (quorums == null ? 0 : quorums.voters()) != diskIds.size()) {
            throw new IllegalArgumentException("the quorums " + quorums + " are not for the voters " + diskIds);
        }
    }

    /** Creates the identity of a replica that follows no stand-in. */
    public ReplicaIdentity(
            long diskId,
            List<Long> founderDiskIds,
            NodeNumbers diskIds,
            @Nullable Quorums quorums,
            @Nullable ChosenMembership membership,
            NodeNumbers generations,
            boolean isVoting) {
        this(diskId, founderDiskIds, diskIds, quorums, membership, generations, isVoting, null);
    }

    /** Creates the identity of a replica whose ensemble still has its first membership. */
    public ReplicaIdentity(
            long diskId,
            List<Long> founderDiskIds,
            NodeNumbers diskIds,
            @Nullable Quorums quorums,
            NodeNumbers generations,
            boolean isVoting) {
        this(diskId, founderDiskIds, diskIds, quorums, null, generations, isVoting);
    }

    /** Returns true if this replica knows that the ensemble is formed. */
    public boolean isFormed() {
        return !diskIds.isEmpty();
    }

    /**
     * Returns the voters with which the ensemble was formed; null before. A replica that joined later assumes majority
     * quorums, because it does not know the first ones.
     */
    public @Nullable VoterList firstVoters() {
        return isFormed()
                ? VoterList.of(diskIds, quorums == null ? new MajorityQuorums(diskIds.size()) : quorums)
                : null;
    }

    /** Returns the newest known voters, or null before the ensemble is formed. */
    public @Nullable VoterList voters() {
        if (membership != null) {
            return VoterList.of(membership.membership());
        }
        return quorums == null ? null : VoterList.of(diskIds, quorums);
    }

    /** Returns the id of the ensemble, a digest of the disk ids of its voters; 0 before the ensemble is formed. */
    public long ensembleId() {
        if (!isFormed()) {
            return 0;
        }
        long digest = 0x53594e4f44L;
        for (int i = 0; i < diskIds.size(); i++) {
            digest = TickRandom.mixed(digest ^ diskIds.nodeAt(i).value());
            digest = TickRandom.mixed(digest ^ diskIds.numberAt(i));
        }
        return digest == 0 ? 1 : digest;
    }

    /** Returns the disk id that a founder gives to an absent voter. Each replica can recognize it, without a further record. */
    static long absentDiskId(long founderDiskId, NodeId voter) {
        return TickRandom.mixed(founderDiskId ^ voter.value()) | 1;
    }

    /** Returns true if the ensemble was formed without a voter, and no disk has taken its place since. */
    public boolean hasNeverJoined(NodeId voter) {
        for (int i = 0; i < diskIds.size(); i++) {
            if (diskIds.of(voter) == absentDiskId(diskIds.numberAt(i), voter)) {
                return generations.of(voter) == 0;
            }
        }
        return false;
    }

    ReplicaIdentity withDiskId(long newDiskId) {
        return new ReplicaIdentity(
                newDiskId, founderDiskIds, diskIds, quorums, membership, generations, isVoting, standIn);
    }

    ReplicaIdentity following(@Nullable NodeId newStandIn, List<Long> newFounderDiskIds) {
        return new ReplicaIdentity(
                diskId, newFounderDiskIds, diskIds, quorums, membership, generations, isVoting, newStandIn);
    }

    ReplicaIdentity formedWith(NodeNumbers newDiskIds, Quorums newQuorums) {
        return new ReplicaIdentity(diskId, founderDiskIds, newDiskIds, newQuorums, membership, generations, isVoting);
    }

    ReplicaIdentity withGenerations(NodeNumbers newGenerations) {
        return new ReplicaIdentity(
                diskId, founderDiskIds, diskIds, quorums, membership, newGenerations, isVoting, standIn);
    }

    ReplicaIdentity withVoting(boolean nowVoting) {
        return new ReplicaIdentity(
                diskId, founderDiskIds, diskIds, quorums, membership, generations, nowVoting, standIn);
    }

    /** Returns the identity of a replica that joins an ensemble whose membership has changed. */
    ReplicaIdentity joined(NodeNumbers firstDiskIds, ChosenMembership newest) {
        return new ReplicaIdentity(diskId, founderDiskIds, firstDiskIds, null, newest, generations, false);
    }

    ReplicaIdentity withMembership(ChosenMembership newest) {
        return new ReplicaIdentity(diskId, founderDiskIds, diskIds, quorums, newest, generations, isVoting, standIn);
    }
}
