package synod.multipaxos;

import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.paxos.Ballot;

/** Phase 1b: answers candidates. The caller has checked {@link #isFromOwner}. */
final class PrepareHandler {
    private static final int MAX_DOUBLINGS = 3;

    private record SentPage(Ballot ballot, long firstSlot, int doublings, long repeatAt) {}

    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final OwnDisk disk;
    private final Acceptor acceptor;
    private final Learner learner;
    private final IdentityStore identityStore;
    private final VotingStatus votingStatus;
    private final FailureDetector detector;

    /** The last large page of a promise. */
    private @Nullable SentPage sent;

    PrepareHandler(
            MembershipIndex members,
            PaxosSettings settings,
            OwnDisk disk,
            Acceptor acceptor,
            Learner learner,
            IdentityStore identityStore,
            VotingStatus votingStatus,
            FailureDetector detector) {
        this.members = members;
        this.settings = settings;
        this.disk = disk;
        this.acceptor = acceptor;
        this.learner = learner;
        this.identityStore = identityStore;
        this.votingStatus = votingStatus;
        this.detector = detector;
    }

    /** Returns true if the ballot belongs to the sender. The sender may be a voter that this node does not know yet. */
    boolean isFromOwner(Ballot ballot, NodeId from, Effects<Message, Record, Value> out) {
        if (ballot.node() != from.value()) {
            out.note(Ignored.of(IgnoreReason.FOREIGN_BALLOT));
            return false;
        }
        return true;
    }

    void refuse(NodeId to, Ballot ballot, Ballot higher, Effects<Message, Record, Value> out) {
        out.note(Ignored.of(IgnoreReason.STALE_BALLOT));
        // Safe before the disk: a refusal promises nothing. If this node forgets the higher ballot, the candidate has
        // only skipped some ballots.
        out.sendAhead(to, new Message.Refused(ballot, higher));
    }

    /** Returns true if no higher ballot than that of a leader is known. Otherwise refuses the ballot. */
    boolean admitsLeader(NodeId from, Ballot ballot, Effects<Message, Record, Value> out) {
        Ballot known = acceptor.promised().isAbove(detector.ballot()) ? acceptor.promised() : detector.ballot();
        // A new voter has not promised the ballot of its membership.
        known = members.ballot().isAbove(known) ? members.ballot() : known;
        if (ballot.isBelow(known)) {
            refuse(from, ballot, known, out);
            return false;
        }
        return true;
    }

    /**
     * Answers whether this replica would promise the ballot. Changes no durable state.
     *
     * @param isProposer true if this replica is a leader or a candidate
     * @return true if this replica has agreed
     */
    boolean onPreVote(
            long now, NodeId from, Message.PreVote message, boolean isProposer, Effects<Message, Record, Value> out) {
        // The sender may know a newer membership, or lack it.
        learner.onKnownChosen(message.chosenUpTo());
        if (message.chosenUpTo() < members.slot()) {
            learner.tell(from, out);
        }
        if (!votingStatus.mayPromise() || disk.isStalled()) {
            out.note(Ignored.of(IgnoreReason.NOT_VOTING));
        } else if (hasMissedRemoval(from, message.chosenUpTo())) {
            out.note(Ignored.of(IgnoreReason.NOT_A_VOTER));
        } else if (isProposer || !detector.isLeaderMissing(now, from)) {
            out.note(Ignored.of(IgnoreReason.LEADER_ALIVE));
        } else if (!message.ballot().isAbove(acceptor.promised())) {
            refuse(from, message.ballot(), acceptor.promised(), out);
        } else if (message.chosenUpTo() + 1 < acceptor.log().first() || message.chosenUpTo() < learner.forgotten()) {
            out.note(Ignored.of(IgnoreReason.LOG_TOO_OLD));
        } else if (!detector.mayAgreeTo(now, message.ballot())) {
            out.note(Ignored.of(IgnoreReason.STALE_BALLOT));
        } else {
            long waitNanos =
                    Math.max(detector.onAgreed(now, message.ballot()), acceptor.waitNanos(now, from, Ballot.ZERO));
            // Safe before the disk: the answer is not a promise.
            out.sendAhead(from, new Message.PreVoteReply(message.ballot(), waitNanos));
            return true;
        }
        return false;
    }

    /**
     * Promises the ballot if possible, and reports the accepted values. A candidate that already has the promise gets
     * the next page.
     *
     * @return true if this call promised the ballot
     */
    boolean onPrepare(long now, NodeId from, Message.Prepare message, Effects<Message, Record, Value> out) {
        Ballot ballot = message.ballot();
        if (!(from.equals(members.self()) ? votingStatus.mayLead() : votingStatus.mayPromise())) {
            out.note(Ignored.of(IgnoreReason.NOT_VOTING));
            return false;
        }
        if (hasMissedRemoval(from, message.firstSlot() - 1)) {
            out.note(Ignored.of(IgnoreReason.NOT_A_VOTER));
            return false;
        }
        if (ballot.isBelow(acceptor.promised())) {
            refuse(from, ballot, acceptor.promised(), out);
            return false;
        }
        if (message.firstSlot() <= members.slot() && learner.chosenUpTo() < members.slot()) {
            // The candidate may count this node as an earlier voter, whose values were on another disk.
            out.note(Ignored.of(IgnoreReason.LOG_TOO_OLD));
            return false;
        }
        // A recovering candidate does not rely on its own report.
        if (message.firstSlot() <= learner.forgotten() && votingStatus.mayPromise()) {
            // The candidate would take a slot without a value for a free one, although this node may have helped to
            // choose it.
            out.note(Ignored.of(IgnoreReason.LOG_TOO_OLD));
            return false;
        }
        boolean isNew = ballot.isAbove(acceptor.promised());
        if (isNew) {
            if (acceptor.waitNanos(now, from, message.released()) > 0) {
                out.note(Ignored.of(IgnoreReason.LEASE_HELD));
                return false;
            }
            acceptor.promise(now, ballot, message.released(), out);
        } else if (ballot.isAbove(detector.ballot())) {
            detector.onCandidateHeard(now, from);
        }
        Message.Promise page = acceptor.page(message.firstSlot(), learner.chosenUpTo(), identityStore.generations());
        OldCopy copy = votingStatus.oldCopy();
        copy.onPromised(ballot);
        if (from.equals(members.self()) || isDue(now, page)) {
            out.send(from, copy.isOld() ? page.ofOldCopy() : page);
        }
        return isNew;
    }

    /**
     * Returns true for a candidate that is no member, and lacks the slot that says so. A promise would give it the writes since its removal.
     * Nobody needs its election, because this replica can pass that slot to the members.
     */
    private boolean hasMissedRemoval(NodeId candidate, long itsChosenUpTo) {
        return !members.isMember(candidate) && itsChosenUpTo < members.slot() && learner.chosenUpTo() >= members.slot();
    }

    /**
     * Returns false for a large page that has just been sent. A candidate repeats its question at short intervals, because it cannot know
     * the size of the answer. On a slow link each further copy would delay the next page.
     */
    private boolean isDue(long now, Message.Promise page) {
        long transferNanos = settings.transferNanos(page.entries().stream()
                .mapToLong(entry -> entry.value().weight())
                .sum());
        if (transferNanos == 0) {
            return true;
        }
        int doublings = 0;
        if (sent != null && sent.ballot.equals(page.ballot()) && sent.firstSlot == page.firstSlot()) {
            if (now < sent.repeatAt) {
                return false;
            }
            doublings = Math.min(sent.doublings + 1, MAX_DOUBLINGS);
        } else if (sent != null && sent.ballot.node() == page.ballot().node() && now < sent.repeatAt) {
            // The next page uses the same link.
            doublings = sent.doublings;
        }
        sent = new SentPage(page.ballot(), page.firstSlot(), doublings, now + (transferNanos << doublings));
        return true;
    }

    /** Notes a new or broken link, which has lost the page on it. */
    void onLink(NodeId peer) {
        sent = sent != null && sent.ballot.node() == peer.value() ? null : sent;
    }
}
