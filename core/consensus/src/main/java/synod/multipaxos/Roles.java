package synod.multipaxos;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.multipaxos.ConsensusNote.StepDownReason;
import synod.paxos.Ballot;

/** Makes a replica a follower, a candidate or the leader. Each change of its role happens here, so the messages of elections arrive here. */
final class Roles {
    private final NodeId self;
    private final PaxosSettings settings;
    private final MembershipIndex members;
    private final IdentityStore identityStore;
    private final OwnDisk disk;
    private final Acceptor acceptor;
    private final Learner learner;
    private final FailureDetector detector;
    private final VotingStatus votingStatus;
    private final PrepareHandler prepareHandler;
    private final Follower follower;
    private final FollowerVotes followerVotes;
    private final LogMatching matching;
    private final PreVoting preVoting;
    private final ForgottenSlots forgotten;

    /** The value that marks the place in the log at which values may have been lost. */
    private final Value afterLoss;

    /** The highest known ballot. The next ballot of this node is above it. */
    private Ballot highest;

    private @Nullable Candidate candidate;
    private @Nullable Leader leader;

    Roles(LogParts parts, LogMatching matching, Value afterLoss, Ballot highest) {
        this.settings = parts.settings();
        this.members = parts.members();
        this.identityStore = parts.identityStore();
        this.disk = parts.disk();
        this.acceptor = parts.acceptor();
        this.learner = parts.learner();
        this.detector = parts.detector();
        this.votingStatus = parts.votingStatus();
        this.prepareHandler = parts.prepareHandler();
        this.follower = parts.follower();
        this.followerVotes = parts.followerVotes();
        this.self = members.self();
        this.matching = matching;
        this.preVoting = new PreVoting(members, settings, acceptor, learner, detector);
        this.forgotten = new ForgottenSlots(members, learner, matching);
        this.afterLoss = afterLoss;
        this.highest = highest;
    }

    /** Returns the role of the leader, while this node has it. */
    @Nullable
    Leader leader() {
        return leader;
    }

    /** Returns the role of a candidate, while this node has it. */
    @Nullable
    Candidate candidate() {
        return candidate;
    }

    /** Returns the ballot of the known leader, or the highest known one. */
    Ballot ballot() {
        if (leader != null) {
            return leader.ballot();
        }
        return detector.leader() != null ? detector.ballot() : highest;
    }

    boolean isLeading() {
        return leader != null && leader.isEstablished();
    }

    boolean isInTouch(long now) {
        return leader != null ? leader.hearsQuorum(now) : detector.hearsLeader(now);
    }

    private boolean isLeaderWorking(long now) {
        return isInTouch(now) && detector.hasLeaderChosen();
    }

    private boolean isLeaseValid(long now) {
        return leader != null && leader.isLeaseValid(now);
    }

    Liveness liveness(long now) {
        boolean isElecting = candidate != null || detector.hearsCandidate(now);
        boolean isFollowed = leader != null && leader.isFollowed(now);
        return new Liveness(isInTouch(now), isLeaderWorking(now), isElecting, isFollowed, isLeaseValid(now));
    }

    long deadline() {
        if (leader != null) {
            return leader.deadline();
        }
        return candidate != null ? candidate.deadline() : preVoting.deadline();
    }

    /** Ends the roles that an old copy may not have. */
    void beforeEvent(long now, Effects<Message, Record, Value> out) {
        if (votingStatus.hasJustLostVote(now)) {
            stepDown(now, StepDownReason.QUORUM_LOST, out);
            candidate = null;
        }
        if (votingStatus.oldCopy().isOld() && !votingStatus.mayLead()) {
            preVoting.end();
        }
    }

    /** Ends the roles that have counted votes under the earlier lineage. The first, empty lineage changes no history, so a leader stays. */
    void onNewLineage(long now, @Nullable Ballot before, Ballot after, Effects<Message, Record, Value> out) {
        followerVotes.onNewLineage();
        if (before != null || !after.equals(Ballot.ZERO)) {
            stepDown(now, StepDownReason.PREEMPTED, out);
        }
        if (candidate != null) {
            candidate = null;
            detector.retryLater(now);
        }
    }

    /** Handles a time in which this node had work and did not run. That time says nothing about its peers or its disk. */
    void onPause(long nanos) {
        learner.peers().onPause(nanos);
        if (leader != null) {
            leader.onPause(nanos);
        } else if (candidate != null) {
            candidate.onPause(nanos);
        }
    }

    /** Does the work that any event may have made possible. */
    void afterEvent(long now, Effects<Message, Record, Value> out) {
        detector.onLog(now, acceptor.log().lastLive(), followerVotes.confirmedUpTo());
        useNewestMembership(now, out);
        followerVotes.count(out);
        votingStatus.storeMembership(out);
        if (votingStatus.oldCopy().isOld()) {
            votingStatus.reviewOldCopy(matching.lineage(), isLeaderWorking(now), out);
        }
        if (votingStatus.hasBecomeReady(isLeading(), out)) {
            detector.restart(now, members.isPrepareQuorumAlone());
        }
        if (candidate != null) {
            List<Value> inherited = candidate.valuesToPropose(learner.chosenUpTo(), out);
            if (inherited != null && !forgotten.mustWait(now, candidate, inherited, out)) {
                becomeLeader(now, candidate, inherited, out);
            }
        }
        if (leader != null) {
            NodeId successor = leader.readySuccessor();
            if (successor != null) {
                leader.handOver(successor, out);
                stepDown(now, StepDownReason.TRANSFERRED, out);
            }
        }
    }

    void onTick(long now, Effects<Message, Record, Value> out) {
        if (leader != null) {
            StepDownReason reason = leader.onTick(now, detector, out);
            if (reason != null) {
                stepDown(now, reason, out);
            }
        } else if (candidate != null) {
            if (candidate.isOver(now)) {
                candidate = null;
                detector.onCampaignExpired(now);
            } else {
                candidate.onTick(now, out);
            }
        } else if (preVoting.isOpen()) {
            if (preVoting.onTick(now, out)) {
                becomeCandidate(now, Ballot.ZERO, out);
            }
        } else if (now >= detector.deadline() && !detector.waitAfterPause(now)) {
            onSilence(now, out);
        }
    }

    /** Starts a pre-vote, because no leader was heard for the duration of the timeout. */
    private void onSilence(long now, Effects<Message, Record, Value> out) {
        detector.onSilence(now, out);
        if (!members.isVoter() && members.slot() > 0) {
            // A new voter may not know yet that it is one.
            members.voters().forEach(voter -> learner.tell(voter, out));
        }
        if (votingStatus.mayLead() && !disk.isStalled() && preVoting.begin(now, nextBallot(), out)) {
            becomeCandidate(now, Ballot.ZERO, out);
        }
    }

    private Ballot nextBallot() {
        return matching.ballotAbove(highest.isAbove(acceptor.promised()) ? highest : acceptor.promised());
    }

    /**
     * Promises a new ballot to itself and asks the other voters for their promises.
     *
     * <p>No ballot is used twice. Every {@code Prepare}, including the one to this node, uses {@code send}, so it
     * leaves after the promise is durable. After a restart, the next ballot is above the restored promise. If the
     * process ends before the promise is durable, no other node knows the ballot.
     */
    private void becomeCandidate(long now, Ballot released, Effects<Message, Record, Value> out) {
        Ballot ballot = nextBallot();
        if (!votingStatus.mayLead()) {
            throw LogRule.RECOVERED_FIRST.broken("would ask for promises of " + ballot + " without a vote");
        }
        if (!ballot.isAbove(acceptor.promised())) {
            throw LogRule.BALLOT_NOT_REUSED.broken("would use " + ballot + " after " + acceptor.promised());
        }
        preVoting.end();
        highest = ballot;
        acceptor.promise(now, ballot, released, out);
        out.note(new ConsensusNote.Campaigning(ballot));
        VoteFilter filter = new VoteFilter(members, identityStore.generations());
        long from = learner.chosenUpTo() + 1;
        candidate =
                new Candidate(members, settings, filter, ballot, released, from, detector.campaignTimeoutNanos(), now);
        if (!votingStatus.mayPromise()) {
            candidate.distrustOwnReport();
        }
        candidate.onTick(now, out);
    }

    private void becomeLeader(long now, Candidate elected, List<Value> inherited, Effects<Message, Record, Value> out) {
        candidate = null;
        detector.onLeader(now, self, elected.ballot(), out);
        leader = new Leader(members, settings, acceptor, learner, elected.filter(), elected.ballot(), now);
        leader.onMembershipStored(follower.storedMembershipSlot(), out);
        List<Value> values = new ArrayList<>(inherited);
        if (elected.areAllInDoubt()) {
            out.note(new DurabilityNote.AllInDoubt(learner.chosenUpTo() + values.size()));
            values.add(afterLoss);
        }
        matching.onElected(now, elected.leadership(learner.chosenUpTo(), values), out);
        leader.begin(now, values, out);
    }

    private void stepDown(long now, StepDownReason reason, Effects<Message, Record, Value> out) {
        if (leader != null) {
            leader.end(now, out);
            out.note(new ConsensusNote.SteppedDown(leader.ballot(), reason));
            leader = null;
            detector.onLeaderGone(now, out);
            if (reason == StepDownReason.QUORUM_LOST) {
                detector.onQuorumLost(out);
            } else if (reason != StepDownReason.PREEMPTED) {
                detector.standBack(now);
            }
        }
    }

    /** Ends what this node does under a lower ballot. */
    void onHigherBallot(long now, Ballot higher, Effects<Message, Record, Value> out) {
        highest = higher.isAbove(highest) ? higher : highest;
        if (leader != null && higher.isAbove(leader.ballot())) {
            stepDown(now, StepDownReason.PREEMPTED, out);
        }
        if (candidate != null && higher.isAbove(candidate.ballot())) {
            candidate = null;
            detector.onCampaignLost(now);
        }
        preVoting.end();
    }

    /**
     * Adopts the newest membership that this node knows to be chosen. All roles end, because they have counted votes of the
     * earlier voters. A leader at once asks for the promises of the new voters, or hands over to one of them.
     */
    private void useNewestMembership(long now, Effects<Message, Record, Value> out) {
        ChosenMembership newest = votingStatus.newest(learner.membership());
        if (newest == null || newest.slot() <= members.slot()) {
            return;
        }
        Leader former = leader;
        if (former != null) {
            former.endForMembership(now, newest, out);
            stepDown(now, StepDownReason.MEMBERSHIP_CHANGED, out);
        }
        candidate = null;
        preVoting.end();
        members.set(newest);
        detector.setRank(members.rank());
        highest = newest.ballot().isAbove(highest) ? newest.ballot() : highest;
        learner.onKnownChosen(newest.slot());
        votingStatus.onMembership(now, newest, out);
        detector.restart(now, members.isPrepareQuorumAlone());
        out.note(new ConsensusNote.MembershipChanged(newest.slot(), newest.membership()));
        if (former != null && votingStatus.isVoting()) {
            becomeCandidate(now, former.ballot(), out);
        }
    }

    // ---- messages

    void onPreVote(long now, NodeId from, Message.PreVote message, Effects<Message, Record, Value> out) {
        if (prepareHandler.isFromOwner(message.ballot(), from, out)
                && prepareHandler.onPreVote(now, from, message, leader != null || candidate != null, out)) {
            preVoting.onAgreed(now, from, message.ballot());
        }
    }

    void onPreVoteReply(long now, NodeId from, Message.PreVoteReply message, Effects<Message, Record, Value> out) {
        if (preVoting.onReply(now, from, message, out)) {
            becomeCandidate(now, Ballot.ZERO, out);
        }
    }

    void onPrepare(long now, NodeId from, Message.Prepare message, Effects<Message, Record, Value> out) {
        if (prepareHandler.isFromOwner(message.ballot(), from, out)
                && prepareHandler.onPrepare(now, from, message, out)) {
            onHigherBallot(now, message.ballot(), out);
            detector.onPromised(now);
        }
    }

    void onPromise(long now, NodeId from, Message.Promise message, Effects<Message, Record, Value> out) {
        if (candidate == null || !candidate.ballot().equals(message.ballot())) {
            out.note(Ignored.of(IgnoreReason.STALE_ANSWER));
        } else if (!members.isVoter(from)) {
            out.note(Ignored.of(IgnoreReason.NOT_A_VOTER));
        } else {
            candidate.onPromise(now, from, message, learner, out);
            // If the election needs this voter, no leader will ever tell it.
            NodeNumbers newest = candidate.filter().known();
            votingStatus.reportIfReplaced(from, message.generations(), newest, out);
        }
    }

    void onRefused(long now, NodeId from, Message.Refused message, Effects<Message, Record, Value> out) {
        Ballot current = currentBallot();
        boolean isTakenBack = preVoting.isOpen() && message.higher().isBelow(current);
        if (!message.ballot().equals(current)
                || !(isTakenBack || message.higher().isAbove(current))) {
            out.note(Ignored.of(IgnoreReason.STALE_ANSWER));
            return;
        }
        boolean wasAsking = preVoting.isOpen();
        onHigherBallot(now, message.higher(), out);
        if (wasAsking) {
            detector.retryLater(now);
        }
    }

    private Ballot currentBallot() {
        if (leader != null) {
            return leader.ballot();
        }
        return candidate != null ? candidate.ballot() : preVoting.ballot();
    }

    void onTimeoutNow(long now, NodeId from, Message.TimeoutNow message, Effects<Message, Record, Value> out) {
        if (!prepareHandler.isFromOwner(message.ballot(), from, out)) {
            return;
        }
        if (message.ballot().isBelow(acceptor.promised()) || leader != null || candidate != null) {
            out.note(Ignored.of(IgnoreReason.STALE_BALLOT));
            return;
        }
        // The last chosen slot may have made this node a voter.
        learner.onWatermark(message.ballot(), message.chosenUpTo(), now, out);
        useNewestMembership(now, out);
        if (!votingStatus.isVoting()) {
            out.note(Ignored.of(IgnoreReason.NOT_VOTING));
        } else if (acceptor.waitNanos(now, self, message.ballot()) > 0) {
            out.note(Ignored.of(IgnoreReason.LEASE_HELD));
        } else {
            becomeCandidate(now, message.ballot(), out);
        }
    }

    /** Follows the sender if it can be the leader. Returns false if it cannot. */
    boolean follow(long now, NodeId from, Ballot ballot, Effects<Message, Record, Value> out) {
        if (!prepareHandler.isFromOwner(ballot, from, out) || !prepareHandler.admitsLeader(from, ballot, out)) {
            return false;
        }
        onHigherBallot(now, ballot, out);
        detector.onLeader(now, from, ballot, out);
        return true;
    }
}
