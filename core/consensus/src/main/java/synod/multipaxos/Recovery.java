package synod.multipaxos;

import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.paxos.Ballot;

/**
 * Recovery of a voter that has lost its promises. It chooses a new generation, which a set of other voters writes down.
 * They report what this voter may have promised and accepted. The voter votes again after it has learnt all of that.
 * The proof is in {@code docs/internals/decisions/0003-voters-recover-before-they-vote.md}.
 *
 * <p>If the other voters are no quorum, they cannot decide the open slots. This voter then runs for leader and decides them itself, from
 * the reports of the others alone. It still votes for no other proposer.
 *
 * <p>The recovered promise also prevents a second use of a ballot. If a ballot of this voter reached phase 2, the voters
 * that answer the recovery include one that had promised it. Other ballots can be used again, because the answer of an
 * acceptor still contains what it accepted below the ballot.
 */
final class Recovery {
    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final Acceptor acceptor;
    private final Learner learner;
    private final IdentityStore identityStore;
    private final VoteFilter filter;
    private final long membershipSlot;

    /** The generation that this voter announces; 0 until it is chosen. */
    private long generation;

    /** True while {@link #generation} is that of an earlier attempt, which too few voters are known to have. */
    private boolean isWritingBack;

    /** All voters that have answered know this generation of this voter, or a higher one. */
    private long widelyKnown = Long.MAX_VALUE;

    /** The voters that have answered the current question. */
    private long answered;

    /** The newest generation of each voter, from all answers. */
    private NodeNumbers known;

    private Ballot promised = Ballot.ZERO;

    /** The highest slot in which any other voter has accepted a value. */
    private long floor;

    private boolean isFloorKnown;
    private boolean hasReported;
    private long nextAskAt;

    Recovery(
            MembershipIndex members,
            PaxosSettings settings,
            Acceptor acceptor,
            Learner learner,
            IdentityStore identityStore,
            long now) {
        this.members = members;
        this.settings = settings;
        this.acceptor = acceptor;
        this.learner = learner;
        this.identityStore = identityStore;
        this.known = identityStore.generations();
        this.filter = new VoteFilter(members, known);
        this.nextAskAt = now;
        this.membershipSlot = members.slot();
    }

    long deadline() {
        return isImpossible() ? Long.MAX_VALUE : nextAskAt;
    }

    /** Returns true if even all other voters together cannot know everything that this voter took part in. */
    private boolean isImpossible() {
        return !members.canRecover();
    }

    private boolean isEnough(long set) {
        return members.quorums().isRecoveryQuorum(set, members.indexOf(members.self()));
    }

    void onTick(long now, Effects<Message, Record, Value> out) {
        if (!hasReported) {
            hasReported = true;
            out.note(isImpossible() ? new ConsensusNote.PromisesLost() : new ConsensusNote.Recovering(0));
        }
        if (now < nextAskAt || isImpossible()) {
            return;
        }
        nextAskAt = now + settings.retransmitNanos();
        if (isFloorKnown) {
            // Only slots are missing now. The last of them may have been chosen only recently.
            learner.onKnownChosen(floor);
            return;
        }
        for (NodeId voter : members.otherVoters()) {
            if ((answered & members.bit(voter)) == 0) {
                // Waits for the disk: the generation must be durable before another node hears of it.
                out.send(
                        voter,
                        generation == 0 ? new Message.IdentityRequest(0) : new Message.NewGeneration(generation));
            }
        }
    }

    /** Handles the generations that a voter knows. */
    void onIdentityReply(long now, NodeId from, Message.IdentityReply reply, Effects<Message, Record, Value> out) {
        if (!reply.diskIds().equals(identityStore.identity().diskIds())) {
            out.note(Ignored.of(IgnoreReason.OTHER_FOUNDER));
            return;
        }
        if (isFloorKnown) {
            out.note(Ignored.of(IgnoreReason.STALE_ANSWER));
            return;
        }
        if (generation != 0) {
            if (reply.generations().of(members.self()) > generation) {
                // An earlier attempt reached this voter with a higher generation. Start again above it.
                known = known.max(reply.generations());
                startGeneration(now, out);
            } else {
                out.note(Ignored.of(IgnoreReason.STALE_ANSWER));
            }
            return;
        }
        if (admit(from, reply.generations(), out)) {
            answered |= members.bit(from);
            widelyKnown = Math.min(widelyKnown, reply.generations().of(members.self()));
            if (isEnough(answered)) {
                startGeneration(now, out);
            }
        }
    }

    private boolean admit(NodeId from, NodeNumbers generations, Effects<Message, Record, Value> out) {
        answered &= ~filter.raise(generations);
        if (!filter.isCurrent(from, generations)) {
            out.note(Ignored.of(IgnoreReason.OLD_GENERATION));
            return false;
        }
        known = known.max(generations);
        return true;
    }

    /**
     * Announces a generation above all that are known, once enough voters have the highest one. Otherwise unfinished attempts could
     * climb above the generation of the next disk, which would then count as replaced.
     */
    private void startGeneration(long now, Effects<Message, Record, Value> out) {
        generation = known.of(members.self());
        isWritingBack = widelyKnown < generation;
        answered = 0;
        promised = Ballot.ZERO;
        floor = 0;
        if (!isWritingBack) {
            generation++;
            known = known.with(members.self(), generation);
            identityStore.save(identityStore.identity().withGenerations(known), out);
            out.note(new ConsensusNote.Recovering(generation));
        }
        nextAskAt = now;
        onTick(now, out);
    }

    /** Handles the state of a voter that has written down the new generation. */
    void onGenerationReply(long now, NodeId from, Message.GenerationReply reply, Effects<Message, Record, Value> out) {
        if (reply.generation() != generation || isFloorKnown) {
            out.note(Ignored.of(IgnoreReason.STALE_ANSWER));
            return;
        }
        if (!admit(from, reply.generations(), out)) {
            return;
        }
        // The maxima may contain answers of voters that have lost their promises since. A floor that is too high only
        // takes longer to reach.
        promised = reply.promised().isAbove(promised) ? reply.promised() : promised;
        floor = Math.max(floor, Math.max(reply.lastAccepted(), reply.chosenUpTo()));
        answered |= members.bit(from);
        if (isEnough(answered) && isWritingBack) {
            widelyKnown = generation;
            startGeneration(now, out);
        } else if (isEnough(answered)) {
            isFloorKnown = true;
            learner.onKnownChosen(floor);
            if (mustLead()) {
                acceptor.restorePromise(promised, out);
                identityStore.save(identityStore.identity().withGenerations(known), out);
            }
        }
    }

    /** Returns true if this voter knows its promise, and the others cannot elect a leader for the missing slots. */
    boolean mustLead() {
        long others = members.quorums().allVoters() & ~members.bit(members.self());
        return isFloorKnown && !isComplete() && !members.quorums().isPrepareQuorum(others);
    }

    /** Returns true if this voter knows everything that it can have taken part in. */
    boolean isComplete() {
        return isFloorKnown && learner.chosenUpTo() >= floor;
    }

    /** Writes the recovered state. From now on this voter votes. */
    void complete(Effects<Message, Record, Value> out) {
        MembershipRule.DISKS_ARE_NAMED.require(members.slot() == membershipSlot, members.slot());
        if (learner.chosenUpTo() < floor) {
            // This voter leads, and its election has shown that nothing is chosen in the remaining slots.
            learner.forgetReportsFrom(learner.chosenUpTo() + 1);
        }
        acceptor.restorePromise(promised, out);
        identityStore.save(identityStore.identity().withGenerations(known).withVoting(true), out);
        out.note(new ConsensusNote.Recovered(generation, floor));
    }
}
