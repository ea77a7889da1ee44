package synod.multipaxos;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Core;
import synod.kernel.Effects;
import synod.kernel.Health;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote.ChangeRefusal;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.paxos.Ballot;

/**
 * Replica of the log. Events go into {@link #step}, which forwards them to the roles, and effects come out. {@link #status} answers the
 * questions of the host. Only the facts that change with each write or with the time have their own methods. The description of the
 * package explains the protocol.
 */
public final class MultiPaxos implements Core<Event, Message, Record, Value> {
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
    private final TickRandom random;
    private final EarlyVotes earlyVotes;
    private final Peers peers;
    private final ChosenPages pages;
    private final JournalRecall recall;
    private final LogMatching matching;
    private final Roles roles;
    private final @Nullable Lineage snapshotLineage;

    /** The journal reports that every slot up to this one is chosen. They are delivered in the first step. */
    private final long hint;

    private boolean hasStarted;
    private boolean isStepping;
    private long steppedAt;
    private LogStatus status;

    private MultiPaxos(PaxosSettings settings, Restored restored, ReplayedRecords restart, Hosting hosting, long now) {
        LogParts parts = LogParts.of(settings, restored, restart, hosting, now);
        this.settings = settings;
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
        this.random = restart.random();
        this.earlyVotes = acceptor.earlyVotes();
        this.peers = learner.peers();
        this.pages = new ChosenPages(members, settings, learner, earlyVotes);
        this.recall = new JournalRecall(self, settings, learner, hosting.leftOutUpTo());
        LineageStore lineage = new LineageStore(members, restart.log(), learner, restored);
        this.matching = new LogMatching(
                members,
                settings,
                identityStore,
                lineage,
                learner,
                this::isInQuorum,
                votingStatus::isVoting,
                restored.coin());
        this.roles = new Roles(parts, matching, hosting.afterLoss(), restart.highestBallot());
        this.snapshotLineage = hosting.snapshotLineage();
        this.hint = restart.hint();
        this.steppedAt = now;
        this.status = statusAfter(null);
    }

    /**
     * Restores a replica from its disk. It promises nothing for the duration of a lease, because its previous
     * incarnation may have granted one. Only a new replica need not wait.
     *
     * @param self this node, a voter or an observer
     * @param now monotonic nanoseconds on this node's clock, as in {@link #step}
     * @throws IllegalArgumentException if the node is not a member
     */
    public static MultiPaxos restore(
            NodeId self, PaxosSettings settings, Restored restored, Hosting hosting, long now) {
        return new MultiPaxos(settings, restored, ReplayedRecords.of(self, restored), hosting, now);
    }

    // ---- input

    @Override
    public void step(long now, Event event, Effects<Message, Record, Value> out) {
        isStepping = true;
        if (!hasStarted) {
            hasStarted = true;
            begin(now, out);
        } else if (now - steppedAt > settings.heartbeatNanos() && now > deadline()) {
            roles.onPause(now - Math.max(steppedAt, deadline()));
        }
        steppedAt = now;
        roles.beforeEvent(now, out);
        onEvent(now, event, out);
        afterEvent(now, out);
        status = statusAfter(status);
        isStepping = false;
    }

    /** Notes a fact that the host knows. */
    public void inform(Notice notice) {
        switch (notice) {
            case Notice.Allowed allowed -> allow(allowed);
            case Notice.OldCopyRevealed _ -> {
                votingStatus.oldCopy().reveal();
                status = statusAfter(status);
            }
            case Notice.OldCopyElection(boolean isAllowed) ->
                votingStatus.oldCopy().allowElection(isAllowed);
            case Notice.DivergedProgress(NodeId peer, boolean isVoting) -> matching.onDivergedProgress(peer, isVoting);
            case Notice.FirstFsync(long nanos) -> detector.onFirstFsync(nanos);
            case Notice.MembersVersion(LongSupplier source) -> matching.takeMembersVersionFrom(source);
        }
    }

    @Override
    public long deadline() {
        if (!hasStarted) {
            return steppedAt;
        }
        if (isReplaying()) {
            return Long.MAX_VALUE;
        }
        return Math.min(Math.min(learner.deadline(), votingStatus.deadline()), roles.deadline());
    }

    // ---- questions

    /** Returns the present state, also to an effect in the middle of a step. It allocates only after a change. */
    public LogStatus status() {
        if (isStepping) {
            status = statusAfter(status);
        }
        return status;
    }

    /** Returns the last delivered slot. Every slot up to this one is chosen. */
    public long chosenUpTo() {
        return learner.chosenUpTo();
    }

    /** Returns true if this node leads, is established, and has room for one more proposal. */
    public boolean hasRoom() {
        Leader leader = roles.leader();
        return leader != null && leader.hasRoom() && !disk.isAtLeast(DiskPressure.BEHIND);
    }

    /** Returns the vote for a question that goes to the leader now; null if the leader could not use it. */
    public @Nullable AskerVote askerVote() {
        Ballot ballot = detector.ballot();
        boolean follows = roles.leader() == null && !acceptor.promised().isAbove(ballot) && !isReplaying();
        return follows && followerVotes.isQuorumWith(ballot)
                ? new AskerVote(ballot, identityStore.generations(), matching.lineageId())
                : null;
    }

    /** Returns the contact with the leader or with a quorum, at this time. */
    public Liveness liveness(long now) {
        return roles.liveness(now);
    }

    /** Returns the state of this node and of its peers. */
    public Health health(long now) {
        OwnProgress own = OwnProgress.of(now, settings, learner, disk);
        return peers.health(
                now, own.state(), own.isInSync(), votingStatus.isVoting(), status().leader(), earlyVotes.chosenSlots());
    }

    /** Returns the slots that this node has. The time grows with the number of open slots. */
    public LogExtent extent() {
        SlotLog log = acceptor.log();
        return new LogExtent(hint, log.intactAfter(chosenUpTo()), Math.max(log.lastLive(), chosenUpTo()));
    }

    /** Returns a read-only view of the memory that the values of the log occupy. */
    public LogMemory memory() {
        return learner.memory();
    }

    /** Returns a read-only view of the comparison of this log with those of the peers. */
    public LogMatching matching() {
        return matching;
    }

    // ---- records

    /**
     * Returns records that the journal must always contain, besides the accepted slots above the snapshot. It does no
     * harm to write them again.
     */
    public List<Record> standingRecords() {
        List<Record> records = new ArrayList<>(matching.standingRecords());
        records.addAll(List.of(
                new Record.Identified(identityStore.identity()),
                new Record.Promised(acceptor.promised()),
                watermarkRecord()));
        records.addAll(earlyVotes.standingRecords());
        return records;
    }

    /** Returns a record of {@link #chosenUpTo}. */
    public Record watermarkRecord() {
        return learner.watermarkRecord();
    }

    /** Returns the records for a clean stop. After them, this node has no doubt at its next start, whatever the boot. */
    public List<Record> lastRecords() {
        return earlyVotes.end();
    }

    // ---- the status

    private LogStatus statusAfter(@Nullable LogStatus last) {
        boolean isLeader = roles.leader() != null;
        return LogStatus.of(
                last,
                isLeader ? self : detector.leader(),
                roles.ballot(),
                roles.isLeading(),
                votingStatus.isVoting(),
                votingStatus.oldCopy().isOld(),
                isInDoubt(),
                isReplaying(),
                learner.missingSlots(),
                detector.roundNanos(),
                isLeader || detector.leader() == null ? 0 : follower.unheardNanos(),
                members.membership(),
                learner.membership(),
                identityStore.identity());
    }

    private boolean isReplaying() {
        return recall.isRunning() && roles.leader() == null;
    }

    private boolean isInDoubt() {
        return earlyVotes.doubtUpTo() > learner.chosenUpTo();
    }

    private boolean isInQuorum(long now) {
        return votingStatus.isVoting() && roles.isInTouch(now);
    }

    // ---- events

    private void allow(Notice.Allowed allowed) {
        switch (allowed) {
            case SHORT_LEASES -> {
                Leader leader = roles.leader();
                if (leader != null) {
                    leader.allowShortLeases();
                }
            }
            case LOG_MATCHING -> matching.allow();
            case EARLY_VOTES -> earlyVotes.allow();
            case ASKER_VOTES -> followerVotes.allow();
        }
    }

    private void begin(long now, Effects<Message, Record, Value> out) {
        matching.begin(snapshotLineage, out);
        votingStatus.begin(now, out);
        learner.replayHint(hint, out);
        if (isInDoubt()) {
            out.note(new DurabilityNote.InDoubt(earlyVotes.doubtUpTo()));
        }
        learner.onKnownChosen(members.slot());
        detector.restart(now, members.isPrepareQuorumAlone());
    }

    /** Does the work that any event may have made possible. */
    private void afterEvent(long now, Effects<Message, Record, Value> out) {
        roles.afterEvent(now, out);
        learner.afterEvent(now);
        if (matching.lineage() != null) {
            matching.afterEvent(now, out);
            learner.refreshWatermarkRecord(now, out);
        } else if (roles.candidate() == null) {
            matching.enableIfAllowed(out);
        }
        if (earlyVotes.isInUse()) {
            earlyVotes.review(now, areAllVotersThere(now), acceptor.log(), learner.chosenUpTo(), out);
        }
        disk.onLog(now, learner.memory().isFull());
        if (roles.leader() == null && !disk.isAtLeast(DiskPressure.BLOCKED)) {
            recall.advance(now, out);
        }
    }

    private boolean areAllVotersThere(long now) {
        Leader leader = roles.leader();
        if (leader != null) {
            return leader.canAllVote(now);
        }
        return votingStatus.isVoting() && detector.leader() != null && follower.areAllVotersHeard();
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

    private void onReceived(long now, Event.Received event, Effects<Message, Record, Value> out) {
        peers.of(event.from()).onHeard(now);
        if (!event.from().equals(self) && (isReplaying() || !disk.admits(event.message()))) {
            out.note(Ignored.of(IgnoreReason.LOG_FULL));
        } else if (matches(now, event, out) && votingStatus.mayHandle(event.from(), event.message(), out)) {
            onMessage(now, event.from(), event.message(), out);
        }
    }

    /** Returns true if the sender has the lineage of this node. The comparison can change that lineage. */
    private boolean matches(long now, Event.Received event, Effects<Message, Record, Value> out) {
        Ballot before = matching.lineageId();
        boolean isMatch = event.from().equals(self) || matching.admits(now, event, out);
        Ballot after = matching.lineageId();
        if (after != null && !after.equals(before)) {
            roles.onNewLineage(now, before, after, out);
        }
        return isMatch;
    }

    private void onTick(long now, Event.Tick event, Effects<Message, Record, Value> out) {
        if (!isReplaying()) {
            random.stir(event.coin());
            votingStatus.onTick(now, out);
            roles.onTick(now, out);
            learner.onTick(now, out);
        }
    }

    private void onPropose(long now, Event.Propose event, Effects<Message, Record, Value> out) {
        Leader leader = roles.leader();
        if (leader == null || !leader.hasRoom()) {
            out.note(new ConsensusNote.ProposalDropped(event.command()));
        } else {
            leader.propose(now, event, out);
        }
    }

    private void onReadIndex(long now, Event.ReadIndex event, Effects<Message, Record, Value> out) {
        Leader leader = roles.leader();
        if (leader == null || !leader.isEstablished()) {
            out.note(new ConsensusNote.ReadRefused(event.token(), event.asker()));
        } else {
            leader.read(now, event, matching.lineageId(), out);
        }
    }

    private void onTransfer(long now, Event.Transfer event, Effects<Message, Record, Value> out) {
        Leader leader = roles.leader();
        if (leader == null) {
            out.note(new ConsensusNote.TransferFailed(event.to()));
        } else {
            leader.transfer(now, event.to(), detector.roundNanos(), out);
        }
    }

    private void onChangeMembership(long now, Event.ChangeMembership event, Effects<Message, Record, Value> out) {
        Leader leader = roles.leader();
        ChangeRefusal refusal = leader == null
                ? ChangeRefusal.NOT_LEADING
                : leader.changeMembership(now, event, votingStatus.diskIds(), out);
        if (refusal != null) {
            out.note(new ConsensusNote.MembershipChangeRefused(refusal));
        }
    }

    private void onJournalRead(long now, Event.JournalRead event, Effects<Message, Record, Value> out) {
        if (!event.reader().equals(self)) {
            pages.onRead(now, peers.of(event.reader()), event, out);
            return;
        }
        recall.onRead(now, event);
        if (roles.leader() == null) {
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
        Leader leader = roles.leader();
        votingStatus.onReached(event.peer());
        onLink(event.peer(), true);
        peers.of(event.peer()).onHeard(now);
        follower.onLeaderReached();
        if (leader != null) {
            leader.onLinkUp(now, event.peer(), out);
        }
    }

    private void onReceiving(long now, Event.Receiving event, Effects<Message, Record, Value> out) {
        Leader leader = roles.leader();
        Candidate candidate = roles.candidate();
        peers.of(event.peer()).onReceiving(now);
        if (candidate != null) {
            candidate.onProgress(now);
        } else if (leader == null && detector.onReceiving(now, event.peer())) {
            follower.onReceiving(event.peer(), detector.ballot(), out);
        }
    }

    // ---- messages

    private void onMessage(long now, NodeId from, Message message, Effects<Message, Record, Value> out) {
        switch (message) {
            case Message.Accept accept -> onAccept(now, from, accept, out);
            case Message.Accepted vote -> onAccepted(now, from, vote, out);
            case Message.Written vote -> onWritten(now, from, vote, out);
            case Message.LeaderVote vote -> onLeaderVote(now, from, vote, out);
            case Message.Withdraw withdraw -> onWithdraw(now, from, withdraw, out);
            case Message.Withdrawn answer -> onWithdrawn(from, answer, out);
            case Message.Chosen chosen -> onChosen(now, from, chosen, out);
            case Message.Heartbeat heartbeat -> onHeartbeat(now, from, heartbeat, out);
            case Message.HeartbeatAck ack -> onHeartbeatAck(now, from, ack, out);
            case Message.EarlyVotesStored stored -> onEarlyVotesStored(from, stored);
            case Message.LearnRequest request -> onLearnRequest(now, from, request, out);
            case Message.Learned learned -> onLearned(now, from, learned, out);
            case Message.PreVote preVote -> roles.onPreVote(now, from, preVote, out);
            case Message.PreVoteReply reply -> roles.onPreVoteReply(now, from, reply, out);
            case Message.Prepare prepare -> roles.onPrepare(now, from, prepare, out);
            case Message.Promise promise -> roles.onPromise(now, from, promise, out);
            case Message.Refused refused -> roles.onRefused(now, from, refused, out);
            case Message.TimeoutNow timeout -> roles.onTimeoutNow(now, from, timeout, out);
            case Message.MembershipStored stored -> onMembershipStored(from, stored, out);
            case Message.AboutIdentity identity -> onIdentityMessage(now, from, identity, out);
            // LogMatching takes this message before the roles see it.
            case Message.LineageReport _ -> {}
        }
    }

    private void onAccept(long now, NodeId from, Message.Accept message, Effects<Message, Record, Value> out) {
        if (roles.follow(now, from, message.ballot(), out)) {
            follower.onAccept(now, from, message, out);
        }
    }

    private void onAccepted(long now, NodeId from, Message.Accepted message, Effects<Message, Record, Value> out) {
        Leader leader = roles.leader();
        if (leader == null && from.equals(self) && message.ballot().node() != self.value()) {
            followerVotes.onOwnVote(message);
        } else if (leader == null || !leader.ballot().equals(message.ballot())) {
            out.note(Ignored.of(IgnoreReason.STALE_ANSWER));
        } else if (!members.isVoter(from)) {
            out.note(Ignored.of(IgnoreReason.NOT_A_VOTER));
        } else {
            leader.onAccepted(now, from, message, out);
        }
    }

    private void onWritten(long now, NodeId from, Message.Written message, Effects<Message, Record, Value> out) {
        Leader leader = roles.leader();
        if (leader != null && leader.ballot().equals(message.vote().ballot()) && members.isVoter(from)) {
            leader.onWritten(now, from, message.vote(), out);
        } else {
            out.note(Ignored.of(IgnoreReason.STALE_ANSWER));
        }
    }

    private void onLeaderVote(long now, NodeId from, Message.LeaderVote message, Effects<Message, Record, Value> out) {
        if (roles.follow(now, from, message.vote().ballot(), out)) {
            followerVotes.onLeaderVote(from, message, out);
        }
    }

    private void onWithdraw(long now, NodeId from, Message.Withdraw message, Effects<Message, Record, Value> out) {
        if (roles.follow(now, from, message.ballot(), out)) {
            followerVotes.onWithdraw(from, message, out);
        }
    }

    private void onWithdrawn(NodeId from, Message.Withdrawn message, Effects<Message, Record, Value> out) {
        Leader leader = roles.leader();
        if (leader != null && leader.ballot().equals(message.ballot()) && members.isVoter(from)) {
            leader.onWithdrawn(from, message, out);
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
        if (roles.follow(now, from, message.ballot(), out)) {
            detector.onHeartbeat(message);
            follower.onHeartbeat(now, from, message, out);
        }
    }

    private void onHeartbeatAck(
            long now, NodeId from, Message.HeartbeatAck message, Effects<Message, Record, Value> out) {
        Leader leader = roles.leader();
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
        if (roles.follow(now, from, message.ballot(), out)) {
            learner.onWatermark(message.ballot(), message.upTo(), now, out);
        }
    }

    private void onLearnRequest(
            long now, NodeId from, Message.LearnRequest message, Effects<Message, Record, Value> out) {
        Leader leader = roles.leader();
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
        Leader former = roles.leader();
        if (former != null) {
            roles.onHigherBallot(now, former.highestBallot(message.entries()), out);
        }
        long before = learner.chosenUpTo();
        learner.onLearned(now, from, message, out);
        if (learner.chosenUpTo() > before) {
            Candidate candidate = roles.candidate();
            if (candidate != null) {
                candidate.onProgress(now);
            }
            Leader leader = roles.leader();
            if (leader != null) {
                leader.onLearnt(now, out);
            }
        }
    }

    private void onIdentityMessage(
            long now, NodeId from, Message.AboutIdentity message, Effects<Message, Record, Value> out) {
        Leader leader = roles.leader();
        Candidate candidate = roles.candidate();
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
        Leader leader = roles.leader();
        if (!from.equals(self)) {
            return;
        }
        follower.onMembershipStored(message.slot());
        if (leader != null) {
            leader.onMembershipStored(message.slot(), out);
        }
    }
}
