package synod.multipaxos;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.Member;
import synod.kernel.NodeId;
import synod.kernel.Quorums;
import synod.multipaxos.ConsensusNote.ChangeRefusal;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.multipaxos.ConsensusNote.StepDownReason;
import synod.paxos.Ballot;

/**
 * Phase 2 for all slots from one on, during one leadership. Proposes values, counts votes, repeats unanswered
 * proposals, sends heartbeats, and transfers the leadership.
 */
final class Leader {
    /** A wish to hand over to a voter, which ends at a time. */
    private record Transfer(NodeId successor, long until) {}

    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final Acceptor acceptor;
    private final Learner learner;
    private final VoteFilter filter;
    private final Peers peers;
    private final LeaderVotes ownVotes;
    private final LeaderReads reads;
    private final Heartbeats heartbeats;
    private final ProposalWindow window;
    private final ProposalSender sender;
    private final FollowerPace pace;
    private final LeaderDisk disk;
    private final Ballot ballot;

    /** The inherited values and the first own one that wait for room in the window, in the order of their slots. */
    private final ArrayDeque<Value> unproposed = new ArrayDeque<>();

    /** Slot of the membership whose voters have elected this leader. */
    private final long membershipSlot;

    /** Slot of the first value that this leadership proposed for itself. */
    private long leadSlot = Long.MAX_VALUE;

    private boolean isEstablished;

    /**
     * True from the proposal of a membership on. Nothing is proposed above it, because the voters of the new membership
     * decide about later slots.
     */
    private boolean isMembershipProposed;

    private boolean hasReportedCompletion;

    /** Time to send the watermark alone, unless a proposal carries it earlier. */
    private long watermarkAt = Long.MAX_VALUE;

    /** The last slot that was chosen without the disks of a quorum. */
    private long lastEarlySlot;

    /** Null unless this node waits to hand over. */
    private @Nullable Transfer transfer;

    Leader(
            MembershipIndex members,
            PaxosSettings settings,
            Acceptor acceptor,
            Learner learner,
            VoteFilter filter,
            Ballot ballot,
            long now) {
        if (!acceptor.promised().equals(ballot)) {
            throw LogRule.BALLOT_UNIQUE.broken("would lead under " + ballot + ", promised " + acceptor.promised());
        }
        if (!members.isVoter()) {
            throw LogRule.VOTERS_VOTE.broken("would lead without a vote");
        }
        this.members = members;
        this.settings = settings;
        this.acceptor = acceptor;
        this.learner = learner;
        this.filter = filter;
        this.ballot = ballot;
        this.peers = learner.peers();
        peers.reset(now, learner.chosenUpTo());
        this.ownVotes = new LeaderVotes(members, settings, learner, filter, ballot);
        this.reads = new LeaderReads(learner, ownVotes);
        this.heartbeats = new Heartbeats(members, settings, acceptor, learner, reads, ballot, now);
        this.window = new ProposalWindow(learner.chosenUpTo() + 1);
        this.sender = new ProposalSender(members, settings, acceptor, learner, window, ballot);
        this.pace = new FollowerPace(
                settings, members.voters().stream().map(peers::of).toList(), window.next());
        this.disk = new LeaderDisk(settings, learner.chosenUpTo(), now);
        this.membershipSlot = members.slot();
        MembershipRule.ONE_MEMBERSHIP_PER_SLOT.require(learner.chosenUpTo() >= membershipSlot, membershipSlot);
        MembershipRule.HIGHER_BALLOT.require(ballot.isAbove(members.ballot()), membershipSlot);
    }

    Ballot ballot() {
        return ballot;
    }

    boolean isEstablished() {
        return isEstablished;
    }

    boolean isLeaseValid(long now) {
        MembershipRule.LEASE_ENDS.require(members.slot() == membershipSlot, members.slot());
        return isEstablished && heartbeats.isLeaseValid(now);
    }

    void allowShortLeases() {
        heartbeats.allowShortLeases();
    }

    boolean isFollowed(long now) {
        return isEstablished && heartbeats.isFollowed(now);
    }

    /** Returns true if signs of an accept quorum keep arriving. */
    boolean hearsQuorum(long now) {
        return heartbeats.hearsQuorum(now);
    }

    boolean hasRoom() {
        return isEstablished
                && transfer == null
                && !isMembershipProposed
                && !learner.memory().isFull()
                && pace.hasRoom()
                && window.size() < settings.windowSlots()
                && window.weight() < settings.windowBytes();
    }

    long deadline() {
        long beatAt = heartbeats.isOnlyMember() ? Long.MAX_VALUE : heartbeats.dueAt();
        long due = Math.min(beatAt, Math.min(watermarkAt, sender.repeatAt()));
        due = Math.min(due, ownVotes.withdrawAt());
        return transfer == null ? due : Math.min(due, transfer.until());
    }

    // ---- proposing

    /**
     * Proposes the inherited values again, and then the first value of this leadership. If a membership is among the
     * inherited values, it is the last one: what this node's voters report above it was not chosen by them.
     */
    void begin(long now, List<Value> inherited, Effects<Message, Record, Value> out) {
        for (Value value : inherited) {
            unproposed.add(value);
            if (value instanceof Value.Configure configure && configure.replacedSlot() == members.slot()) {
                isMembershipProposed = true;
                break;
            }
        }
        if (!isMembershipProposed) {
            unproposed.add(new Value.Lead(ballot));
        }
        leadSlot = window.next() + unproposed.size() - 1;
        // The heartbeat goes first, so that it does not wait behind large values.
        heartbeats.beat(now, out);
        proposeInherited(now, out);
        sender.planRepeat(now);
    }

    /** Proposes inherited values while the window has room for their bytes. */
    private void proposeInherited(long now, Effects<Message, Record, Value> out) {
        while (!unproposed.isEmpty() && window.isEmpty() && window.next() <= learner.chosenUpTo()) {
            // A peer has reported that this slot is chosen.
            unproposed.removeFirst();
            window.open(0, now);
            window.close(0);
        }
        long first = window.next();
        while (!unproposed.isEmpty() && window.weight() < settings.windowBytes()) {
            accept(now, unproposed.removeFirst(), out);
        }
        if (window.next() > first) {
            sender.sendNew(first, window.next() - 1, out);
            voteForSelf(first, window.next() - 1, out);
        }
    }

    /** Proposes a command. The caller has checked {@link #hasRoom}. */
    void propose(long now, Event.Propose event, Effects<Message, Record, Value> out) {
        if (event.isOrdinary()) {
            ownVotes.onOrdinary(window.next());
        }
        propose(now, new Value.Command(event.command()), event.mayBeEarly(), out);
    }

    /** @param mayBeEarly true if the early votes of all voters may choose the value */
    private void propose(long now, Value value, boolean mayBeEarly, Effects<Message, Record, Value> out) {
        if (!isEstablished) {
            throw LogRule.ESTABLISHED_FIRST.broken("would propose before slot " + leadSlot + " is chosen");
        }
        MembershipRule.NOTHING_ABOVE_PROPOSAL.require(!isMembershipProposed, window.next());
        MembershipRule.ROLES_END.require(members.slot() == membershipSlot, window.next());
        if (window.size() >= settings.windowSlots()) {
            throw LogRule.WINDOW_BOUNDED.broken("would propose with " + window.size() + " slots open");
        }
        if (window.isEmpty()) {
            sender.planRepeat(now);
        }
        long lastBefore = acceptor.log().last();
        long slot = accept(now, value, out);
        pace.onProposed(now, slot, value);
        heartbeats.onProposed(value.weight());
        // The proposal carries the watermark.
        watermarkAt = Long.MAX_VALUE;
        sender.sendNew(slot, slot, out);
        if (mayBeEarly) {
            window.allowEarlyVotes(slot);
            Message.Accepted vote = new Message.Accepted(ballot, slot, slot, NodeNumbers.NONE);
            acceptor.earlyVotes().vote(members.self(), vote, lastBefore, out);
        }
        voteForSelf(slot, slot, out);
    }

    /**
     * Proposes another membership, or only checks that it could be proposed.
     *
     * @param diskIds the disk ids of the current voters
     * @return the reason to refuse, or null
     */
    @Nullable
    ChangeRefusal changeMembership(
            long now, Event.ChangeMembership event, NodeNumbers diskIds, Effects<Message, Record, Value> out) {
        if (!isEstablished) {
            return ChangeRefusal.NOT_LEADING;
        }
        if (!hasRoom() || !isMembershipStored()) {
            return ChangeRefusal.IN_PROGRESS;
        }
        // A new voter may be behind by a window. In a short log, that would also admit one without any data.
        long needed = Math.max(members.slot() + 1, learner.chosenUpTo() - settings.windowSlots());
        ProposedMembership proposed =
                ProposedMembership.of(event, members, peers, diskIds, filter.known(), now, needed, window.next());
        if (proposed.value() != null && event.mode() != ChangeMode.CHECK) {
            proposeMembership(now, proposed.value(), event.mode(), out);
        }
        return proposed.refusal();
    }

    private void proposeMembership(
            long now, Value.Configure value, ChangeMode mode, Effects<Message, Record, Value> out) {
        MembershipRule.ONE_CHANGE_AT_A_TIME.require(isMembershipStored(), window.next());
        List<Member> voters = value.membership().voters();
        long ready = 0;
        for (int i = 0; i < voters.size(); i++) {
            NodeId voter = voters.get(i).id();
            ready |= members.isVoter(voter) || peers.of(voter).learnt() > membershipSlot ? 1L << i : 0;
        }
        Quorums quorums = value.membership().quorums();
        MembershipRule.CAUGHT_UP_FIRST.require(
                mode == ChangeMode.PROPOSE ? ready == quorums.allVoters() : quorums.isAcceptQuorum(ready),
                window.next());
        propose(now, value, false, out);
        isMembershipProposed = true;
    }

    /**
     * Tells all members of the old membership that the new one is chosen, and gives up the lease. Hands over if this node is
     * not among the new voters. The caller steps down.
     */
    void endForMembership(long now, ChosenMembership next, Effects<Message, Record, Value> out) {
        for (NodeId peer : members.others()) {
            // Safe before the disk: chosen slots stay chosen.
            out.sendAhead(peer, new Message.Chosen(ballot, learner.watermarkFor(peer)));
        }
        heartbeats.release();
        NodeId best = peers.bestSuccessor(now, next.membership(), voter -> true);
        if (best != null && next.membership().indexOf(members.self()) < 0) {
            MembershipRule.LEAVING_LEADER_HANDS_OVER.require(next.membership().indexOf(best) >= 0, next.slot());
            handOver(best, out);
        }
    }

    /** Notes that this node has the current membership on its disk. */
    void onMembershipStored(long slot, Effects<Message, Record, Value> out) {
        peers.of(members.self()).onMembershipStored(slot);
        reportCompletion(out);
    }

    /** Returns true if an accept quorum has the current membership on disk, with all slots up to it. */
    boolean isMembershipStored() {
        return members.quorums().isAcceptQuorum(peers.voters(voter -> voter.membershipSlot() >= members.slot()));
    }

    private void reportCompletion(Effects<Message, Record, Value> out) {
        if (!hasReportedCompletion && isEstablished && members.slot() > 0 && isMembershipStored()) {
            hasReportedCompletion = true;
            out.note(new ConsensusNote.MembershipComplete(members.slot()));
        }
    }

    /**
     * Proposes no-ops, so that every slot up to {@code upTo} is chosen. A recovering voter waits for all slots in which
     * another voter has accepted a value. This leader may not have inherited the last of them, because those voters
     * were not in its quorum, and without new commands it would never reach them.
     */
    void fill(long now, long upTo, Effects<Message, Record, Value> out) {
        while (hasRoom() && window.next() <= upTo && upTo - window.next() < SlotLog.MAX_SPAN) {
            propose(now, Value.NO_OP, false, out);
        }
    }

    private long accept(long now, Value value, Effects<Message, Record, Value> out) {
        disk.onWrite(now, window.next(), value.weight());
        long slot = window.open(value.weight(), now);
        acceptor.accept(ballot, slot, value, out);
        return slot;
    }

    /**
     * Sends this node's own vote. The message waits for the disk, so the vote counts only after the value is durable.
     */
    private void voteForSelf(long first, long last, Effects<Message, Record, Value> out) {
        out.send(members.self(), new Message.Accepted(ballot, first, last, NodeNumbers.NONE));
    }

    // ---- counting

    void onAccepted(long now, NodeId from, Message.Accepted accepted, Effects<Message, Record, Value> out) {
        if (!admit(from, accepted.generations(), out)) {
            return;
        }
        int index = members.indexOf(from);
        boolean isOwn = from.equals(members.self());
        if (isOwn) {
            disk.onDurable(now, accepted.lastSlot(), window.weight());
            releaseToObservers(now);
        }
        long generation = isOwn ? Long.MAX_VALUE : accepted.generations().of(from);
        peers.of(from).onAccepted(now, accepted.lastSlot(), generation);
        window.vote(accepted.firstSlot(), accepted.lastSlot(), 1L << index);
        choose(now, out);
        if (isOwn) {
            ownVotes.onDurable(now, disk.durable(), heartbeats.asksForLease(now), out);
        } else {
            ownVotes.onAccepted(now);
        }
        sender.onAccepted(now, from, accepted, out);
    }

    void onWritten(long now, NodeId from, Message.Accepted vote, Effects<Message, Record, Value> out) {
        if (admit(from, vote.generations(), out)) {
            peers.of(from).onFollowed(now);
            window.voteEarly(vote.firstSlot(), vote.lastSlot(), members.bit(from));
            choose(now, out);
        }
    }

    /** Lets the observers learn the slots that were chosen early, as far as this node's disk has them now. */
    private void releaseToObservers(long now) {
        if (lastEarlySlot > 0) {
            lastEarlySlot = lastEarlySlot > disk.durable() ? lastEarlySlot : 0;
            learner.holdBackAfter(lastEarlySlot > 0 ? disk.durable() : Long.MAX_VALUE);
            watermarkAt = members.others().size() > members.otherVoters().size() ? now : watermarkAt;
        }
    }

    /** Returns true if each other voter was heard within an election timeout, and neither recovers nor lacks a working disk. */
    boolean canAllVote(long now) {
        long able = peers.voters(voter -> voter.isHeardWithin(now, settings.electionTimeoutNanos()) && voter.canVote());
        return (members.bit(members.self()) | able) == members.quorums().allVoters();
    }

    private void choose(long now, Effects<Message, Record, Value> out) {
        long before = window.low();
        while (!window.isEmpty() && isChosen(window.low())) {
            long slot = window.low();
            long votes = window.votes(slot);
            long holders = window.holders(slot);
            window.close(sender.valueAt(slot).weight());
            if (slot > learner.chosenUpTo()) {
                if (holders == members.quorums().allVoters()
                        && !members.quorums().isAcceptQuorum(votes)) {
                    lastEarlySlot = slot;
                    acceptor.earlyVotes().onChosen();
                    learner.holdBackAfter(disk.durable());
                } else {
                    requireQuorum(slot, votes);
                }
                learner.onQuorum(ballot, slot, out);
            }
        }
        if (window.low() == before) {
            return;
        }
        proposeInherited(now, out);
        if (!isEstablished && !isMembershipProposed && window.low() > leadSlot) {
            isEstablished = true;
            out.note(new ConsensusNote.Elected(ballot, leadSlot));
            heartbeats.beat(now, out);
        }
        if (window.isEmpty()) {
            if (transfer != null) {
                heartbeats.beat(now, out);
            } else if (!members.others().isEmpty()) {
                // The next tick sends it. A proposal in the same batch of events carries it earlier.
                watermarkAt = now;
            }
        } else {
            // Without a further proposal, the followers learn of these slots from the next heartbeat.
            heartbeats.hurry();
        }
    }

    private void requireQuorum(long slot, long votes) {
        long counted = 0;
        for (int i = 0; i < members.voters().size(); i++) {
            if ((votes & (1L << i)) != 0) {
                counted |= 1L << i;
                Progress voter = peers.of(members.voters().get(i));
                if (!filter.isCurrent(voter.peer(), voter.generation())) {
                    throw LogRule.OLD_GENERATIONS_VOID.broken("slot " + slot + " counts a vote of " + voter.peer()
                            + " of generation " + voter.generation());
                }
            }
        }
        if (counted != votes || !members.quorums().isAcceptQuorum(counted)) {
            throw LogRule.QUORUM_CHOOSES.broken("slot " + slot + " has the votes " + Long.toBinaryString(votes));
        }
    }

    /** Returns true if a quorum has accepted the slot, if all voters hold it, or if another replica has reported that it is chosen. */
    private boolean isChosen(long slot) {
        return slot <= learner.chosenUpTo()
                || window.holders(slot) == members.quorums().allVoters()
                || members.quorums().isAcceptQuorum(window.votes(slot));
    }

    /**
     * Returns the highest ballot among this leader's own and those of chosen values. If it is another one, this node must
     * stop leading before it learns them: its watermark would declare its own proposals for these slots chosen.
     */
    Ballot highestBallot(List<Entry> chosen) {
        Ballot highest = ballot;
        for (Entry entry : chosen) {
            highest = entry.ballot().isAbove(highest) ? entry.ballot() : highest;
        }
        return highest;
    }

    /** Closes the slots that the learner knows to be chosen. */
    void onLearnt(long now, Effects<Message, Record, Value> out) {
        choose(now, out);
    }

    /**
     * Returns true if the vote counts. Also discards earlier votes if this vote shows that their voters have a newer
     * generation.
     */
    private boolean admit(NodeId from, NodeNumbers generations, Effects<Message, Record, Value> out) {
        onGenerations(generations);
        if (!from.equals(members.self()) && !filter.isCurrent(from, generations)) {
            out.note(Ignored.of(IgnoreReason.OLD_GENERATION));
            return false;
        }
        return true;
    }

    /** Returns the newest generations that any voter has reported. */
    NodeNumbers generations() {
        return filter.known();
    }

    /** Discards the votes of voters that have lost their promises since they voted. */
    void onGenerations(NodeNumbers generations) {
        long voters = filter.raise(generations);
        if (voters != 0) {
            window.discardVotes(voters);
            heartbeats.onVotesDiscarded();
            members.voters().stream()
                    .filter(voter -> (members.bit(voter) & voters) != 0)
                    .forEach(voter -> peers.of(voter).discardVotes());
        }
    }

    void onHeartbeatAck(long now, NodeId from, Message.HeartbeatAck ack, Effects<Message, Record, Value> out) {
        Progress peer = peers.of(from);
        peer.onAnswer(now, ack);
        if (members.isVoter(from) && admit(from, ack.generations(), out)) {
            peer.onMembershipStored(ack.membershipSlot());
            // The voter has counted a quorum, and its vote is lost. With a full disk it could not repeat that.
            learner.onKnownChosen(Math.min(ack.chosenUpTo(), ownVotes.position()));
            heartbeats.onAck(now, peer, ack, out);
            pace.onAnswer(members.indexOf(from));
            reportCompletion(out);
            if (heartbeats.needsRound(now)) {
                heartbeats.beat(now, out);
            }
        }
    }

    // ---- time

    /** Notes a time in which this node did not run, and so could not hear its peers or its disk. */
    void onPause(long nanos) {
        disk.onPause(nanos);
        pace.onPause(nanos);
    }

    /** Does what is due. Returns the reason to stop leading, or null. */
    @Nullable
    StepDownReason onTick(long now, FailureDetector detector, Effects<Message, Record, Value> out) {
        pace.onTick(now);
        heartbeats.onTick(now);
        if (heartbeats.isQuorumLost(now)) {
            return StepDownReason.QUORUM_LOST;
        }
        // If slots are chosen only with this node's disk, another leader would have to wait for it too.
        if (disk.isStalled(now, learner.chosenUpTo(), detector.silenceNanos() + 2 * detector.roundNanos())) {
            NodeId better = peers.bestSuccessor(now, members.membership(), disk::isAhead);
            if (better != null) {
                handOver(better, out);
                return StepDownReason.DISK_STALLED;
            }
        }
        // A voter with a full disk still answers heartbeats, and so keeps the healthy voters from electing another
        // leader.
        if (!window.isEmpty()
                && now - window.sentAt(window.low())
                        >= settings.stalledSlotNanos() + settings.transferNanos(window.weight())
                && heartbeats.mayOthersChoose(now, window.votes(window.low()))) {
            return StepDownReason.SLOT_STALLED;
        }
        fill(now, acceptor.earlyVotes().doubtUpTo(), out);
        ownVotes.onTick(now, out);
        if (transfer != null && now >= transfer.until()) {
            out.note(new ConsensusNote.TransferFailed(transfer.successor()));
            transfer = null;
        }
        if (now >= heartbeats.dueAt()) {
            heartbeats.beat(now, out);
            watermarkAt = Long.MAX_VALUE;
        }
        if (transfer != null || !pace.hasRoom()) {
            // Proposals wait until an answer shows that a voter has caught up.
            heartbeats.hurry();
        }
        if (now >= watermarkAt) {
            watermarkAt = Long.MAX_VALUE;
            for (NodeId peer : members.others()) {
                // Safe before the disk: chosen slots stay chosen.
                out.sendAhead(peer, new Message.Chosen(ballot, learner.watermarkFor(peer)));
            }
        }
        if (now >= sender.repeatAt()) {
            sender.planRepeat(now);
            for (NodeId voter : members.otherVoters()) {
                sender.repeat(now, voter, detector.roundNanos(), out);
            }
        }
        return null;
    }

    /** Repeats all unanswered proposals, because messages may have been lost with the old connection. */
    void onLinkUp(long now, NodeId peer, Effects<Message, Record, Value> out) {
        ownVotes.onLinkUp(peer, out);
        heartbeats.beat(now, out);
        if (members.isVoter(peer)) {
            sender.onLinkUp(now, peer, out);
        }
    }

    // ---- reading

    /** @param lineageId the {@link LogMatching#lineageId} of this node */
    void read(long now, Event.ReadIndex asked, @Nullable Ballot lineageId, Effects<Message, Record, Value> out) {
        if (!isEstablished) {
            throw LogRule.ESTABLISHED_FIRST.broken("would answer a read before slot " + leadSlot + " is chosen");
        }
        if (asked.isLeaseEnough()) {
            heartbeats.onLeaseWanted(now);
        }
        if ((asked.isLeaseEnough() && isLeaseValid(now)) || isConfirmedByAsker(asked, lineageId)) {
            reads.answer(asked, out);
            NodeId asker = asked.asker();
            if (asker != null && !window.isEmpty()) {
                // The next watermark would wait for the open slots. Safe before the disk: chosen slots stay chosen.
                out.sendAhead(asker, new Message.Chosen(ballot, learner.watermarkFor(asker)));
            }
        } else {
            heartbeats.read(now, asked, out);
        }
    }

    void onWithdrawn(NodeId from, Message.Withdrawn answer, Effects<Message, Record, Value> out) {
        if (admit(from, answer.generations(), out)) {
            ownVotes.onWithdrawn(from, answer);
            reads.onWithdrawn(out);
        }
    }

    private boolean isConfirmedByAsker(Event.ReadIndex asked, @Nullable Ballot lineageId) {
        NodeId asker = asked.asker();
        AskerVote vote = asked.vote();
        return asker != null
                && vote != null
                && vote.ballot().equals(ballot)
                && Objects.equals(vote.lineageId(), lineageId)
                && filter.isQuorumWithSelf(asker, vote.generations());
    }

    // ---- handing over

    /**
     * Stops taking proposals, and hands over to {@code to} when that voter knows all chosen slots.
     *
     * @param roundNanos the measured time that the open proposals need
     */
    void transfer(long now, @Nullable NodeId to, long roundNanos, Effects<Message, Record, Value> out) {
        NodeId chosen = to == null ? peers.bestSuccessor(now, members.membership(), voter -> true) : to;
        if (chosen == null || chosen.equals(members.self()) || !members.isVoter(chosen) || !isEstablished) {
            out.note(new ConsensusNote.TransferFailed(to));
            return;
        }
        long measuredNanos = roundNanos + peers.of(chosen).roundTripNanos();
        transfer = new Transfer(chosen, now + 4 * settings.electionTimeoutNanos() + measuredNanos);
        heartbeats.beat(now, out);
    }

    /** Returns the voter to hand over to now, or null. */
    @Nullable
    NodeId readySuccessor() {
        NodeId to = transfer == null ? null : transfer.successor();
        boolean isReady = to != null && window.isEmpty() && peers.of(to).learnt() >= learner.chosenUpTo();
        return isReady ? to : null;
    }

    /** Asks a voter to take over. The lease ends before the message is sent. The caller steps down. */
    void handOver(NodeId to, Effects<Message, Record, Value> out) {
        heartbeats.release();
        if (!heartbeats.isReleased()) {
            throw LogRule.RELEASE_BEFORE_HANDOVER.broken("the lease of " + ballot + " is not released");
        }
        // Safe before the disk: the message depends on no durable state.
        out.sendAhead(to, new Message.TimeoutNow(ballot, learner.chosenUpTo()));
    }

    /** Ends the leadership and refuses the waiting reads. */
    void end(long now, Effects<Message, Record, Value> out) {
        peers.reset(now, learner.chosenUpTo());
        learner.holdBackAfter(Long.MAX_VALUE);
        reads.refuseAll(out);
    }
}
