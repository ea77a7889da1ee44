package synod.multipaxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.FlexibleQuorums;
import synod.kernel.HierarchicalQuorums;
import synod.kernel.MajorityQuorums;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Quorums;
import synod.kernel.WeightedQuorums;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;

/**
 * Forms a new ensemble. The voter with the lowest number is the founder. It collects the disk ids of all other voters,
 * writes the list to its own disk, and announces it. The write to one disk makes the decision atomic. This costs no
 * availability, because the bootstrap needs every voter anyway.
 *
 * <p>An observer only sends requests, to learn the identity of the ensemble.
 *
 * <p>A founder can lose its disk during the bootstrap and start again with a new disk id. So each voter <i>follows</i>
 * the disk id of the founder that it answered last.
 *
 * <p>With a {@link QuorumFounding}, a quorum is enough, and a higher voter can <i>stand in</i> for the founder. A voter follows one node at
 * a time, so two of them cannot both have a quorum. A stand-in that follows a lower voter never founds again, and releases its followers.
 */
final class Bootstrap {
    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final TickRandom random;
    private final IdentityStore identityStore;
    private final NodeId lowest;
    private final @Nullable QuorumFounding quorum;
    private final long seed;
    private final long initialDigest;

    /** Only for the founder: the disk id of each voter that follows its current disk id. */
    private NodeNumbers answered = NodeNumbers.NONE;

    /** True if the stand-in that this voter follows has given up. */
    private boolean isReleased;

    private boolean isForbidden;
    private long nextAskAt;

    /** @param quorum null if the founding needs all voters */
    Bootstrap(
            MembershipIndex members,
            PaxosSettings settings,
            TickRandom random,
            IdentityStore identityStore,
            @Nullable QuorumFounding quorum,
            long seed,
            long now) {
        this.members = members;
        this.settings = settings;
        this.random = random;
        this.identityStore = identityStore;
        this.lowest = members.voters().get(0);
        // A voter that came later could not use its seed.
        this.quorum = seed == 0 ? quorum : null;
        this.seed = seed;
        // Voters with other initial data, or none, refuse this digest. They cannot form one ensemble.
        this.initialDigest = digest(members.membership(), seed);
        this.nextAskAt = now;
    }

    /** This node knows that its ensemble exists. It only asks for the identity, and neither founds nor follows a founder. */
    void forbidFounding() {
        isForbidden = true;
    }

    /** Result of an answer. */
    enum Outcome {
        /** Nothing changes yet. */
        WAIT,
        /** This voter belongs to the ensemble, or this observer knows it. */
        FORMED,
        /** The ensemble was formed with another disk id of this voter, so this voter has lost its disk. */
        LOST_DISK,
        /** The ensemble was formed without this node's seed, so the state of this node is wrong. */
        WRONG_SEED
    }

    long deadline() {
        return nextAskAt;
    }

    Outcome onTick(long now, Effects<Message, Record, Value> out) {
        if (now < nextAskAt) {
            return Outcome.WAIT;
        }
        nextAskAt = now + settings.retransmitNanos();
        for (NodeId voter : members.otherVoters()) {
            // Waits for the disk: a crash must not change a disk id that another node knows.
            out.send(voter, new Message.IdentityRequest(followedDiskId()));
            if (isFounder()) {
                out.send(
                        voter,
                        new Message.BootstrapRequest(identityStore.identity().diskId(), initialDigest));
            }
        }
        if (quorum == null) {
            return Outcome.WAIT;
        }
        quorum.onRound();
        return formIfComplete(out);
    }

    private boolean isLowest() {
        return lowest.equals(members.self());
    }

    private boolean isFounder() {
        return !isForbidden && (isLowest() || (quorum != null && quorum.isFounder() && followedDiskId() == 0));
    }

    /** Returns the node that this voter follows; the lowest voter if it follows none. */
    private NodeId founder() {
        return Objects.requireNonNullElse(identityStore.identity().standIn(), lowest);
    }

    private boolean mayFollow(NodeId node) {
        boolean isFree = followedDiskId() == 0 || isReleased;
        boolean mayStandIn = quorum != null && members.isVoter(node) && node.compareTo(members.self()) < 0;
        return members.isVoter() && (node.equals(founder()) || (isFree && (node.equals(lowest) || mayStandIn)));
    }

    /** Releases a voter that may follow this node, if this node follows another one. */
    void onIdentityRequest(NodeId from, Message.IdentityRequest request, Effects<Message, Record, Value> out) {
        long followed = request.founderDiskId();
        if (quorum != null && followedDiskId() != 0 && followed != 0 && !isFollowing(followed)) {
            // Waits for the disk: after a crash, this node must not found with the answer of that voter.
            out.send(from, new Message.BootstrapReply(identityStore.identity().diskId(), followed, true));
        }
    }

    /** Answers the founder. From now on this voter follows the disk id of the request. */
    void onBootstrapRequest(NodeId from, Message.BootstrapRequest request, Effects<Message, Record, Value> out) {
        ReplicaIdentity identity = identityStore.identity();
        if (isForbidden || !mayFollow(from)) {
            out.note(Ignored.of(IgnoreReason.OTHER_FOUNDER));
            return;
        }
        if (request.initialDigest() != initialDigest) {
            out.note(Ignored.of(IgnoreReason.OTHER_INITIAL_STATE));
            return;
        }
        boolean isOutdated = identity.founderDiskIds().contains(request.diskId()) && !isFollowing(request.diskId());
        if (!isOutdated && !isFollowing(request.diskId())) {
            List<Long> founderDiskIds = new ArrayList<>(identity.founderDiskIds());
            founderDiskIds.add(request.diskId());
            identityStore.save(identity.following(from.equals(lowest) ? null : from, founderDiskIds), out);
            isReleased = false;
        }
        // Waits for the disk: a crash must not revoke this answer.
        out.send(from, new Message.BootstrapReply(identity.diskId(), request.diskId(), isOutdated));
    }

    /** Returns true if this voter follows the founder with this disk id. */
    private boolean isFollowing(long founderDiskId) {
        return founderDiskId != 0 && followedDiskId() == founderDiskId;
    }

    /** Returns the disk id of the founder that this voter follows, or 0. */
    private long followedDiskId() {
        List<Long> founderDiskIds = identityStore.identity().founderDiskIds();
        return founderDiskIds.isEmpty() ? 0 : founderDiskIds.get(founderDiskIds.size() - 1);
    }

    /** Handles a voter's answer to the founder, or the release by a stand-in. */
    Outcome onBootstrapReply(NodeId from, Message.BootstrapReply reply, Effects<Message, Record, Value> out) {
        ReplicaIdentity identity = identityStore.identity();
        if (reply.isRefused() && from.equals(identity.standIn()) && isFollowing(reply.founderDiskId())) {
            isReleased = true;
            return Outcome.WAIT;
        }
        if (!isFounder() || reply.founderDiskId() != identity.diskId() || !members.isVoter(from)) {
            out.note(Ignored.of(IgnoreReason.OTHER_FOUNDER));
            return Outcome.WAIT;
        }
        if (reply.isRefused()) {
            // The voter has answered another disk id after this one. A new disk id resolves this.
            identityStore.save(identity.withDiskId(newDiskId()), out);
            answered = NodeNumbers.NONE;
            return Outcome.WAIT;
        }
        answered = answered.with(from, reply.diskId());
        return formIfComplete(out);
    }

    /** Forms the ensemble if this node is the founder and enough voters have answered. */
    Outcome formIfComplete(Effects<Message, Record, Value> out) {
        ReplicaIdentity identity = identityStore.identity();
        boolean isEnough =
                answered.size() == members.otherVoters().size() || (quorum != null && quorum.isEnough(answered));
        if (!isFounder() || !isEnough) {
            return Outcome.WAIT;
        }
        NodeNumbers diskIds = answered.with(members.self(), identity.diskId());
        for (NodeId voter : members.otherVoters()) {
            if (diskIds.of(voter) == 0) {
                // No disk has this id, so each disk of the absent voter recovers before it votes.
                diskIds = diskIds.with(voter, ReplicaIdentity.absentDiskId(identity.diskId(), voter));
            }
        }
        identityStore.save(identity.formedWith(diskIds, members.quorums()).withVoting(true), out);
        for (NodeId voter : members.otherVoters()) {
            out.send(voter, new Message.BootstrapDone(identity.diskId(), diskIds, 0));
        }
        return Outcome.FORMED;
    }

    /**
     * Handles the founder's report. It is valid if this voter follows the founder's current disk id, or the disk id
     * that formed the ensemble. It is also valid as an answer to a request of this voter: then the followed disk id is
     * older, and its {@code BootstrapRequest} was only late.
     */
    Outcome onBootstrapDone(NodeId from, Message.BootstrapDone done, Effects<Message, Record, Value> out) {
        boolean isEndorsed = isFollowing(done.founderDiskId())
                || isFollowing(done.diskIds().of(founder()))
                || (from.equals(founder()) && isFollowing(done.answeredDiskId()));
        return onDiskIds(done.diskIds(), isEndorsed, out);
    }

    /** Handles the report of another voter of the ensemble. */
    Outcome onIdentityReply(Message.IdentityReply reply, Effects<Message, Record, Value> out) {
        return onDiskIds(reply.diskIds(), isFollowing(reply.diskIds().of(founder())), out);
    }

    private Outcome onDiskIds(NodeNumbers diskIds, boolean isEndorsed, Effects<Message, Record, Value> out) {
        if (!VoterList.of(diskIds, members.quorums()).equals(VoterList.of(members.membership()))) {
            // That ensemble has other voters. Its quorums and those of this node may have no common voter.
            out.note(Ignored.of(IgnoreReason.NOT_ADDED));
            return Outcome.WAIT;
        }
        ReplicaIdentity identity = identityStore.identity();
        if (seed != 0 && (!members.isVoter() || isLowest() || diskIds.of(members.self()) != identity.diskId())) {
            // Do not store the identity of the ensemble next to the wrong data: after a restart the data would count as
            // valid.
            return Outcome.WRONG_SEED;
        }
        if (!members.isVoter()) {
            identityStore.save(identity.formedWith(diskIds, members.quorums()), out);
            return Outcome.FORMED;
        }
        if (isLowest() || diskIds.of(members.self()) != identity.diskId()) {
            // A founder that does not know its own decision has lost its disk.
            identityStore.save(identity.formedWith(diskIds, members.quorums()), out);
            return Outcome.LOST_DISK;
        }
        if (!isEndorsed) {
            // This voter follows a newer disk id of the founder, and waits for its report.
            out.note(Ignored.of(IgnoreReason.OTHER_FOUNDER));
            return Outcome.WAIT;
        }
        identityStore.save(identity.formedWith(diskIds, members.quorums()).withVoting(true), out);
        return Outcome.FORMED;
    }

    private long newDiskId() {
        return newDiskId(random);
    }

    static long newDiskId(TickRandom random) {
        long diskId = random.next();
        return diskId == 0 ? 1 : diskId;
    }

    /** Servers compare this value, so it must be the same in all releases and with every Java. */
    private static long digest(Membership membership, long seed) {
        long digest = digest(membership.quorums());
        for (Member voter : membership.voters()) {
            digest = TickRandom.mixed(digest ^ voter.id().value());
        }
        return seed == 0 ? digest : TickRandom.mixed(digest ^ seed);
    }

    /** Java specifies the hash code of a list of integers, but not that of a record. */
    private static int digest(Quorums quorums) {
        return switch (quorums) {
            case MajorityQuorums _ -> quorums.voters();
            case WeightedQuorums weighted -> weighted.weights().hashCode();
            case HierarchicalQuorums hierarchy ->
                31 * hierarchy.groups().hashCode() + hierarchy.weights().hashCode();
            case FlexibleQuorums sizes -> 31 * (31 * sizes.voters() + sizes.prepareSize()) + sizes.acceptSize();
        };
    }
}
