package synod.multipaxos;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Core;
import synod.kernel.Effects;
import synod.kernel.Health;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote.ChangeRefusal;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.multipaxos.ConsensusNote.StepDownReason;
import synod.paxos.Ballot;

/**
 * Replica of the log. It connects the roles and forwards each event to them. The acceptor and the learner always exist;
 * the other roles exist while this node has them. The description of the package explains the protocol.
 */
public final class MultiPaxos implements Core<Event, Message, Record, Value> {
    private final NodeId self;
    private final PaxosSettings settings;
    private final MembershipIndex members;
    private final TickRandom random;
    private final IdentityStore identityStore;
    private final Acceptor acceptor;
    private final Learner learner;
    private final FailureDetector detector;
    private final PreVoting preVoting;
    private final VotingStatus votingStatus;
    private final PrepareHandler prepareHandler;
    private final Follower follower;
    private final EarlyVotes earlyVotes;
    private final OwnDisk disk;
    private final Peers peers;
    private final ChosenPages pages;
    private final JournalRecall recall;
    private final LogMatching matching;
    private final ForgottenSlots forgotten;

    /** The journal reports that every slot up to this one is chosen. They are delivered in the first step. */
    private final long hint;

    /** The value that marks the place in the log at which values may have been lost. */
    private Value afterLoss = Value.NO_OP;

    private boolean hasStarted;
    private long steppedAt;

    /** The highest known ballot. The next ballot of this node is above it. */
    private Ballot highest;

    private @Nullable Candidate candidate;
    private @Nullable Leader leader;

    private MultiPaxos(NodeId self, PaxosSettings settings, Restored restored, ReplayedRecords restart, long now) {
        this.self = self;
        this.settings = settings;
        this.members = restart.members();
        this.random = restart.random();
        this.identityStore = new IdentityStore(restart.identity(), restart.written());
        this.earlyVotes = new EarlyVotes(self, settings, restored.records());
        this.acceptor =
                new Acceptor(settings, restart.log(), earlyVotes, restart.promised(), now + settings.leaseNanos());
        this.disk = new OwnDisk(settings);
        this.learner = new Learner(
                members,
                settings,
                random,
                acceptor,
                disk,
                restored.snapshotSlot(),
                restart.forgotten(),
                restored.snapshotMembership());
        this.peers = learner.peers();
        this.pages = new ChosenPages(members, settings, learner, earlyVotes);
        this.recall = new JournalRecall(self, settings, learner);
        this.detector = new FailureDetector(settings, random, members.rank(), now);
        this.preVoting = new PreVoting(members, settings, acceptor, learner, detector);
        this.votingStatus = new VotingStatus(members, settings, random, identityStore, acceptor, learner, restored);
        this.prepareHandler =
                new PrepareHandler(members, settings, disk, acceptor, learner, identityStore, votingStatus, detector);
        this.follower = new Follower(members, settings, acceptor, learner, identityStore, votingStatus, prepareHandler);
        LineageStore lineage = new LineageStore(members, restart.log(), learner, restored);
        LongPredicate isInQuorum = at -> isVoting() && isInTouch(at);
        this.matching = new LogMatching(
                members, settings, identityStore, lineage, learner, isInQuorum, this::isVoting, restored.coin());
        this.forgotten = new ForgottenSlots(members, learner, matching);
        this.hint = restart.hint();
        this.highest = restart.highestBallot();
        this.steppedAt = now;
    }

    /**
     * Restores a replica from its disk. It promises nothing for the duration of a lease, because its previous
     * incarnation may have granted one. Only a new replica need not wait.
     *
     * @param self this node, a voter or an observer
     * @param now monotonic nanoseconds on this node's clock, as in {@link #step}
     * @throws IllegalArgumentException if the node is not a member
     */
    public static MultiPaxos restore(NodeId self, PaxosSettings settings, Restored restored, long now) {
        return new MultiPaxos(self, settings, restored, ReplayedRecords.of(self, restored), now);
    }

    /** Lets a quorum found the ensemble if the other voters are out of reach. Call it before the first step. */
    public void allowFoundingByQuorum() {
        votingStatus.allowFoundingByQuorum();
    }

    /** Keeps this node out of each founding, because the host knows that the ensemble exists. Call it before the first step. */
    public void forbidFounding() {
        votingStatus.forbidFounding();
    }

    /**
     * Lets chosen values leave the memory before a snapshot has them. The host must then carry out each {@link JournalNote}. Call it before
     * the first step.
     *
     * @param leftOutUpTo the chosen values up to this slot are in the journal, and not in {@link Restored}; 0 if all are there
     */
    public void relyOnJournal(long leftOutUpTo) {
        learner.memory().relyOnJournal();
        recall.begin(leftOutUpTo);
    }

    /**
     * Names the present boot of the machine. Without it, each crash counts as a loss of power. Call it before the first step.
     *
     * @param boot changes whenever the kernel may have lost writes; 0 if that cannot be told
     * @param commandAfterLoss follows the remaining values if all voters may have lost early votes
     */
    public void runIn(long boot, Bytes commandAfterLoss) {
        earlyVotes.onBoot(boot);
        afterLoss = new Value.Command(commandAfterLoss);
    }

    /** Lets this node vote before its disk has a value, from now on. All members must understand such votes. */
    public void allowEarlyVotes() {
        earlyVotes.allow();
    }

    /** Returns the records for a clean stop. After them, this node has no doubt at its next start, whatever the boot. */
    public List<Record> lastRecords() {
        return earlyVotes.end();
    }

    /** Returns true while this node delivers the journal that it has found at its start. It takes no part in the protocol meanwhile. */
    public boolean isReplaying() {
        return recall.isRunning() && leader == null;
    }

    /** Returns the state of this node and of its peers. */
    public Health health(long now) {
        OwnProgress own = OwnProgress.of(now, settings, learner, disk);
        return peers.health(now, own.state(), own.isInSync(), isVoting(), leader(), earlyVotes.chosenSlots());
    }

    /** Returns true if this node leads and is established: all inherited slots and its own first value are chosen. */
    public boolean isLeading() {
        return leader != null && leader.isEstablished();
    }

    /** Returns the leader, as far as this node knows, or null. A new leader returns itself before it is established. */
    public @Nullable NodeId leader() {
        return leader != null ? self : detector.leader();
    }

    /** Returns the ballot of {@link #leader()}, or the highest known one. */
    public Ballot ballot() {
        if (leader != null) {
            return leader.ballot();
        }
        return detector.leader() != null ? detector.ballot() : highest;
    }

    /** Returns true if this node leads and is established, and no other node can have been elected by {@code now}. */
    public boolean isLeaseValid(long now) {
        return leader != null && leader.isLeaseValid(now);
    }

    /** Lets the present leadership ask for short leases, or for none. All members must know such heartbeats. */
    public void allowShortLeases() {
        if (leader != null) {
            leader.allowShortLeases();
        }
    }

    /** Returns true if this node leads, and answers of a quorum keep arriving. Another leader may exist all the same. */
    public boolean isFollowed(long now) {
        return leader != null && leader.isFollowed(now);
    }

    /** Returns true if this node has just heard its leader or, as the leader, a quorum. */
    public boolean isInTouch(long now) {
        return leader != null ? leader.hearsQuorum(now) : detector.hearsLeader(now);
    }

    /** Returns the comparison of this log with those of the peers. */
    public LogMatching matching() {
        return matching;
    }

    /** Returns true if this node {@link #isInTouch}, and has seen its present leader choose a slot. */
    public boolean isLeaderWorking(long now) {
        return isInTouch(now) && detector.hasLeaderChosen();
    }

    /** Returns true if this node takes part in an election to which a quorum has agreed. */
    public boolean isElecting(long now) {
        return candidate != null || detector.hearsCandidate(now);
    }

    /** Returns the time from a proposal until this node knows that it is chosen, in the slowest recent case. */
    public long roundNanos() {
        return detector.roundNanos();
    }

    /** Returns for how long the leader has not heard this node although this node hears it; 0 without such a leader. */
    public long unheardNanos() {
        return leader != null || detector.leader() == null ? 0 : follower.unheardNanos();
    }

    /** Returns the last delivered slot. Every slot up to this one is chosen. */
    public long chosenUpTo() {
        return learner.chosenUpTo();
    }

    /** Returns the slot up to which this node has all values, chosen or accepted. */
    public long intactUpTo() {
        return acceptor.log().intactAfter(learner.chosenUpTo());
    }

    /** Returns the highest slot in which this node has had a value, even after a gap. */
    public long highestSlot() {
        return Math.max(acceptor.log().lastLive(), learner.chosenUpTo());
    }

    /** Returns true if this node may have lost early votes. */
    public boolean isInDoubt() {
        return earlyVotes.doubtUpTo() > learner.chosenUpTo();
    }

    /** Returns true if this node leads, is established, and has room for one more proposal. */
    public boolean hasRoom() {
        return leader != null && leader.hasRoom() && !disk.isAtLeast(DiskPressure.BEHIND);
    }

    /** Returns the slot up to which the journal had the chosen values at the start; 0 if it may have lost some. */
    public long recordedUpTo() {
        return hint;
    }

    /** Returns the number of slots that are known to be chosen, and that are not delivered here. */
    public long missingSlots() {
        return learner.missingSlots();
    }

    /** Returns the memory that the values of the log occupy. */
    public LogMemory memory() {
        return learner.memory();
    }

    /** Returns the newest membership that this node knows. */
    public Membership membership() {
        return members.membership();
    }

    /** Returns the membership that applies after {@link #chosenUpTo()}; null for the first one. Snapshots contain it. */
    public @Nullable ChosenMembership chosenMembership() {
        return learner.membership();
    }

    /** Returns the identity of this replica, as far as it knows. */
    public ReplicaIdentity identity() {
        return identityStore.identity();
    }

    /** Returns the part of this replica that handles a restored disk. */
    public OldCopy oldCopy() {
        return votingStatus.oldCopy();
    }

    /** Returns false for an observer, before the ensemble is formed, and during a recovery. */
    public boolean isVoting() {
        return votingStatus.isVoting();
    }

    /**
     * Returns records that the journal must always contain, besides the accepted slots above the snapshot. It does no
     * harm to write them again.
     */
    public List<Record> standingRecords() {
        List<Record> records = new ArrayList<>(matching.standingRecords());
        records.addAll(List.of(
                new Record.Identified(identity()), new Record.Promised(acceptor.promised()), watermarkRecord()));
        records.addAll(earlyVotes.standingRecords());
        return records;
    }

    /** Returns a record of {@link #chosenUpTo}. */
    public Record watermarkRecord() {
        return learner.watermarkRecord();
    }

    @Override
    public void step(long now, Event event, Effects<Message, Record, Value> out) {
        if (!hasStarted) {
            hasStarted = true;
            begin(now, out);
        } else if (now - steppedAt > settings.heartbeatNanos() && now > deadline()) {
            onPause(now - Math.max(steppedAt, deadline()));
        }
        steppedAt = now;
        if (votingStatus.hasJustLostVote(now)) {
            stepDown(now, StepDownReason.QUORUM_LOST, out);
            candidate = null;
        }
        if (oldCopy().isOld() && !votingStatus.mayLead()) {
            preVoting.end();
        }
        onEvent(now, event, out);
        afterEvent(now, out);
        learner.afterEvent(now);
        if (matching.lineage() != null) {
            matching.afterEvent(now, out);
            learner.refreshWatermarkRecord(now, out);
        } else if (candidate == null) {
            matching.enableIfAllowed(out);
        }
        if (earlyVotes.isInUse()) {
            earlyVotes.review(now, areAllVotersThere(now), acceptor.log(), learner.chosenUpTo(), out);
        }
        disk.onLog(now, learner.memory().isFull());
        if (leader == null && !disk.isAtLeast(DiskPressure.BLOCKED)) {
            recall.advance(now, out);
        }
    }

    private boolean areAllVotersThere(long now) {
        if (leader != null) {
            return leader.canAllVote(now);
        }
        return isVoting() && detector.leader() != null && follower.areAllVotersHeard();
    }

    @Override
    public long deadline() {
        if (!hasStarted) {
            return steppedAt;
        }
        if (isReplaying()) {
            return Long.MAX_VALUE;
        }
        long due = Math.min(learner.deadline(), votingStatus.deadline());
        if (leader != null) {
            return Math.min(due, leader.deadline());
        }
        if (candidate != null) {
            return Math.min(due, candidate.deadline());
        }
        return Math.min(due, preVoting.deadline());
    }

    private void begin(long now, Effects<Message, Record, Value> out) {
        matching.begin(out);
        votingStatus.begin(now, out);
        learner.replayHint(hint, out);
        if (isInDoubt()) {
            out.note(new DurabilityNote.InDoubt(earlyVotes.doubtUpTo()));
        }
        learner.onKnownChosen(members.slot());
        detector.restart(now, members.isPrepareQuorumAlone());
    }

    /** Handles a time in which this node had work and did not run. That time says nothing about its peers or its disk. */
    private void onPause(long nanos) {
        peers.onPause(nanos);
        if (leader != null) {
            leader.onPause(nanos);
        } else if (candidate != null) {
            candidate.onPause(nanos);
        }
    }

    /** Does the work that any event may have made possible. */
    private void afterEvent(long now, Effects<Message, Record, Value> out) {
        detector.onLog(now, acceptor.log().lastLive(), learner.chosenUpTo());
        useNewestMembership(now, out);
        votingStatus.storeMembership(out);
        if (oldCopy().isOld()) {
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

    private void onEvent(long now, Event event, Effects<Message, Record, Value> out) {
        switch (event) {
            case Event.Received received -> onReceived(now, received, out);
            case Event.Propose propose -> onPropose(now, propose, out);
            case Event.ReadIndex read -> onReadIndex(now, read, out);
            case Event.Tick tick -> onTick(now, tick, out);
            case Event.Reported report -> onReported(now, report);
            case Event.Receiving receiving -> onReceiving(now, receiving, out);
            case Event.DiskChanged changed -> disk.onChanged(changed);
            case Event.JournalRead read -> onJournalRead(now, read, out);
            case Event.SnapshotSaved saved -> learner.onSnapshotSaved(now, saved.slot());
            case Event.LinkUp up -> onLinkUp(now, up, out);
            case Event.LinkDown down -> onLinkDown(now, down);
            case Event.Transfer transfer -> onTransfer(now, transfer, out);
            case Event.ChangeMembership change -> onChangeMembership(now, change, out);
        }
    }

    private void onMessage(long now, NodeId from, Message message, Effects<Message, Record, Value> out) {
        switch (message) {
            case Message.Accept accept -> onAccept(now, from, accept, out);
            case Message.Accepted vote -> onAccepted(now, from, vote, out);
            case Message.Written vote -> onWritten(now, from, vote, out);
            case Message.Chosen chosen -> onChosen(now, from, chosen, out);
            case Message.Heartbeat heartbeat -> onHeartbeat(now, from, heartbeat, out);
            case Message.HeartbeatAck ack -> onHeartbeatAck(now, from, ack, out);
            case Message.EarlyVotesStored stored -> onEarlyVotesStored(from, stored);
            case Message.LearnRequest request -> onLearnRequest(now, from, request, out);
            case Message.Learned learned -> onLearned(now, from, learned, out);
            case Message.PreVote preVote -> onPreVote(now, from, preVote, out);
            case Message.PreVoteReply reply -> onPreVoteReply(now, from, reply, out);
            case Message.Prepare prepare -> onPrepare(now, from, prepare, out);
            case Message.Promise promise -> onPromise(now, from, promise, out);
            case Message.Refused refused -> onRefused(now, from, refused, out);
            case Message.TimeoutNow timeout -> onTimeoutNow(now, from, timeout, out);
            case Message.MembershipStored stored -> onMembershipStored(from, stored, out);
            case Message.AboutIdentity identity -> onIdentityMessage(now, from, identity, out);
            // LogMatching takes this message before the roles see it.
            case Message.LineageReport _ -> {}
        }
    }

    private void onReceived(long now, Event.Received event, Effects<Message, Record, Value> out) {
        peers.of(event.from()).onHeard(now);
        if (!event.from().equals(self) && (isReplaying() || !disk.admits(event.message()))) {
            out.note(Ignored.of(IgnoreReason.LOG_FULL));
        } else if (matches(now, event, out) && votingStatus.mayHandle(event.from(), event.message(), out)) {
            onMessage(now, event.from(), event.message(), out);
        }
    }

    /** Returns true if the sender has the lineage of this node. A new lineage ends the roles that have counted votes under the old one. */
    private boolean matches(long now, Event.Received event, Effects<Message, Record, Value> out) {
        Ballot before = matching.lineageId();
        boolean isMatch = event.from().equals(self) || matching.admits(now, event, out);
        Ballot after = matching.lineageId();
        if (after != null && !after.equals(before)) {
            if (before != null || !after.equals(Ballot.ZERO)) {
                stepDown(now, StepDownReason.PREEMPTED, out);
            }
            if (candidate != null) {
                candidate = null;
                detector.retryLater(now);
            }
        }
        return isMatch;
    }

    private void onTick(long now, Event.Tick event, Effects<Message, Record, Value> out) {
        if (isReplaying()) {
            return;
        }
        random.stir(event.coin());
        votingStatus.onTick(now, out);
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
        learner.onTick(now, out);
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
    private void onHigherBallot(long now, Ballot higher, Effects<Message, Record, Value> out) {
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

    private void onPropose(long now, Event.Propose event, Effects<Message, Record, Value> out) {
        if (leader == null || !leader.hasRoom()) {
            out.note(new ConsensusNote.ProposalDropped(event.command()));
        } else {
            leader.propose(now, new Value.Command(event.command()), event.mayBeEarly(), out);
        }
    }

    private void onReadIndex(long now, Event.ReadIndex event, Effects<Message, Record, Value> out) {
        if (leader == null || !leader.isEstablished()) {
            out.note(new ConsensusNote.ReadRefused(event.token()));
        } else {
            leader.read(now, event, out);
        }
    }

    private void onTransfer(long now, Event.Transfer event, Effects<Message, Record, Value> out) {
        if (leader == null) {
            out.note(new ConsensusNote.TransferFailed(event.to()));
        } else {
            leader.transfer(now, event.to(), detector.roundNanos(), out);
        }
    }

    private void onChangeMembership(long now, Event.ChangeMembership event, Effects<Message, Record, Value> out) {
        ChangeRefusal refusal = leader == null
                ? ChangeRefusal.NOT_LEADING
                : leader.changeMembership(now, event, votingStatus.diskIds(), out);
        if (refusal != null) {
            out.note(new ConsensusNote.MembershipChangeRefused(refusal));
        }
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
        highest = newest.ballot().isAbove(highest) ? newest.ballot() : highest;
        learner.onKnownChosen(newest.slot());
        votingStatus.onMembership(now, newest, out);
        detector.restart(now, members.isPrepareQuorumAlone());
        out.note(new ConsensusNote.MembershipChanged(newest.slot(), newest.membership()));
        if (former != null && isVoting()) {
            becomeCandidate(now, former.ballot(), out);
        }
    }

    private void onJournalRead(long now, Event.JournalRead event, Effects<Message, Record, Value> out) {
        if (!event.reader().equals(self)) {
            pages.onRead(now, peers.of(event.reader()), event, out);
            return;
        }
        recall.onRead(now, event);
        if (leader == null) {
            learner.onRecalled(event.entries(), out);
            learner.replayHint(hint, out);
        }
    }

    private void onReported(long now, Event.Reported event) {
        peers.of(event.peer()).onReported(now, event);
        votingStatus.onComplete(event.completeSlot());
    }

    private void onLink(NodeId peer, boolean isUp) {
        peers.of(peer).onLink(isUp);
        learner.onLink(peer);
        matching.onLink(peer, isUp);
        prepareHandler.onLink(peer);
    }

    private void onLinkDown(long now, Event.LinkDown event) {
        onLink(event.peer(), false);
        detector.onLinkDown(now, event.peer(), members.placeAfter(event.peer()));
    }

    private void onLinkUp(long now, Event.LinkUp event, Effects<Message, Record, Value> out) {
        votingStatus.onReached(event.peer());
        onLink(event.peer(), true);
        peers.of(event.peer()).onHeard(now);
        follower.onLeaderReached();
        if (leader != null) {
            leader.onLinkUp(now, event.peer(), out);
        }
    }

    private void onReceiving(long now, Event.Receiving event, Effects<Message, Record, Value> out) {
        peers.of(event.peer()).onReceiving(now);
        if (candidate != null) {
            candidate.onProgress(now);
        } else if (leader == null && detector.onReceiving(now, event.peer())) {
            follower.onReceiving(event.peer(), detector.ballot(), out);
        }
    }

    private void onPreVote(long now, NodeId from, Message.PreVote message, Effects<Message, Record, Value> out) {
        if (prepareHandler.isFromOwner(message.ballot(), from, out)
                && prepareHandler.onPreVote(now, from, message, leader != null || candidate != null, out)) {
            preVoting.onAgreed(now, from, message.ballot());
        }
    }

    private void onPreVoteReply(
            long now, NodeId from, Message.PreVoteReply message, Effects<Message, Record, Value> out) {
        if (preVoting.onReply(now, from, message, out)) {
            becomeCandidate(now, Ballot.ZERO, out);
        }
    }

    private void onPrepare(long now, NodeId from, Message.Prepare message, Effects<Message, Record, Value> out) {
        if (prepareHandler.isFromOwner(message.ballot(), from, out)
                && prepareHandler.onPrepare(now, from, message, out)) {
            onHigherBallot(now, message.ballot(), out);
            detector.onPromised(now);
        }
    }

    private void onPromise(long now, NodeId from, Message.Promise message, Effects<Message, Record, Value> out) {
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

    private void onRefused(long now, NodeId from, Message.Refused message, Effects<Message, Record, Value> out) {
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

    private void onTimeoutNow(long now, NodeId from, Message.TimeoutNow message, Effects<Message, Record, Value> out) {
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
        if (!isVoting()) {
            out.note(Ignored.of(IgnoreReason.NOT_VOTING));
        } else if (acceptor.waitNanos(now, self, message.ballot()) > 0) {
            out.note(Ignored.of(IgnoreReason.LEASE_HELD));
        } else {
            becomeCandidate(now, message.ballot(), out);
        }
    }

    /** Follows the sender if it can be the leader. Returns false if it cannot. */
    private boolean follow(long now, NodeId from, Ballot ballot, Effects<Message, Record, Value> out) {
        if (!prepareHandler.isFromOwner(ballot, from, out) || !prepareHandler.admitsLeader(from, ballot, out)) {
            return false;
        }
        onHigherBallot(now, ballot, out);
        detector.onLeader(now, from, ballot, out);
        return true;
    }

    private void onAccept(long now, NodeId from, Message.Accept message, Effects<Message, Record, Value> out) {
        if (follow(now, from, message.ballot(), out)) {
            follower.onAccept(now, from, message, out);
        }
    }

    private void onAccepted(long now, NodeId from, Message.Accepted message, Effects<Message, Record, Value> out) {
        if (leader == null || !leader.ballot().equals(message.ballot())) {
            out.note(Ignored.of(IgnoreReason.STALE_ANSWER));
        } else if (!members.isVoter(from)) {
            out.note(Ignored.of(IgnoreReason.NOT_A_VOTER));
        } else {
            leader.onAccepted(now, from, message, out);
        }
    }

    private void onWritten(long now, NodeId from, Message.Written message, Effects<Message, Record, Value> out) {
        if (leader != null && leader.ballot().equals(message.vote().ballot()) && members.isVoter(from)) {
            leader.onWritten(now, from, message.vote(), out);
        } else {
            out.note(Ignored.of(IgnoreReason.STALE_ANSWER));
        }
    }

    private void onEarlyVotesStored(NodeId from, Message.EarlyVotesStored message) {
        if (from.equals(self)) {
            earlyVotes.onStored(message.upTo());
        }
    }

    private void onHeartbeat(long now, NodeId from, Message.Heartbeat message, Effects<Message, Record, Value> out) {
        if (follow(now, from, message.ballot(), out)) {
            detector.onHeartbeat(message);
            follower.onHeartbeat(now, from, message, out);
        }
    }

    private void onHeartbeatAck(
            long now, NodeId from, Message.HeartbeatAck message, Effects<Message, Record, Value> out) {
        if (leader == null || !leader.ballot().equals(message.ballot())) {
            out.note(Ignored.of(IgnoreReason.STALE_ANSWER));
        } else {
            leader.onHeartbeatAck(now, from, message, out);
            if (message.round() > 0) {
                votingStatus.reportIfReplaced(from, message.generations(), leader.generations(), out);
            }
        }
    }

    private void onChosen(long now, NodeId from, Message.Chosen message, Effects<Message, Record, Value> out) {
        if (follow(now, from, message.ballot(), out)) {
            learner.onWatermark(message.ballot(), message.upTo(), now, out);
        }
    }

    private void onLearnRequest(
            long now, NodeId from, Message.LearnRequest message, Effects<Message, Record, Value> out) {
        if (!members.isMember(from)) {
            if (leader != null && leader.isMembershipStored()) {
                votingStatus.onComplete(members.slot());
            }
            votingStatus.reportMembers(from, out);
            return;
        }
        // The answers would pile up before a disk that takes nothing.
        if (!disk.isStalled() || !pages.waitsForDisk()) {
            pages.onRequest(now, peers.of(from), message, out);
        }
        if (leader != null && members.isVoter(from)) {
            leader.fill(now, message.lastSlot(), out);
        }
    }

    private void onLearned(long now, NodeId from, Message.Learned message, Effects<Message, Record, Value> out) {
        if (leader != null) {
            onHigherBallot(now, leader.highestBallot(message.entries()), out);
        }
        long before = learner.chosenUpTo();
        learner.onLearned(now, from, message, out);
        if (learner.chosenUpTo() > before) {
            if (candidate != null) {
                candidate.onProgress(now);
            }
            if (leader != null) {
                leader.onLearnt(now, out);
            }
        }
    }

    private void onIdentityMessage(
            long now, NodeId from, Message.AboutIdentity message, Effects<Message, Record, Value> out) {
        if (votingStatus.onMessage(now, from, message, out)) {
            if (leader != null) {
                leader.onGenerations(identityStore.generations());
            }
            if (candidate != null) {
                candidate.onGenerations(identityStore.generations());
            }
        }
    }

    private void onMembershipStored(
            NodeId from, Message.MembershipStored message, Effects<Message, Record, Value> out) {
        if (!from.equals(self)) {
            return;
        }
        follower.onMembershipStored(message.slot());
        if (leader != null) {
            leader.onMembershipStored(message.slot(), out);
        }
    }
}
