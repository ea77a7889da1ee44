package synod.multipaxos;

import org.jspecify.annotations.Nullable;
import synod.paxos.Ballot;

/**
 * Tracks a replica whose disk is an earlier state of itself. It has forgotten promises and votes, so it recovers like one that has lost its
 * disk. If too few voters are intact for that, it may take part in an election in which every voter promises. That leader inherits each write
 * that any disk still has. {@code docs/internals/decisions/0003-voters-recover-before-they-vote.md} has the reasons.
 */
final class OldCopy {
    private enum Phase {
        /** The disk is current, as far as this replica knows. */
        NONE,
        /** The roles that began before the news have not ended yet. */
        REVEALED,
        /** Only a recovery can end this, because the copy had no vote either. */
        RECOVERING,
        /** The copy has all that its voter had at one time. */
        COMPLETE,
        /** As {@link #COMPLETE}, and the intact voters are too few for a recovery. */
        ELECTABLE
    }

    private Phase phase = Phase.NONE;

    /** The last ballot that this replica has promised as an old copy. */
    private Ballot promised = Ballot.ZERO;

    /** Ends the vote of this replica. Its roles end in the next step. */
    void reveal() {
        phase = Phase.REVEALED;
        promised = Ballot.ZERO;
    }

    /** Returns true from {@link #reveal} until this replica has caught up with what it has forgotten. */
    boolean isOld() {
        return phase != Phase.NONE;
    }

    /** Allows or forbids an election by all voters. They must all understand {@link Message.Promise#isOldCopy}, and match their logs. */
    void allowElection(boolean isAllowed) {
        if (phase == Phase.COMPLETE || phase == Phase.ELECTABLE) {
            phase = isAllowed ? Phase.ELECTABLE : Phase.COMPLETE;
        }
    }

    /** Returns true once after {@link #reveal}. */
    boolean begin(boolean hadVote) {
        if (phase != Phase.REVEALED) {
            return false;
        }
        phase = hadVote ? Phase.COMPLETE : Phase.RECOVERING;
        return true;
    }

    boolean mayPromise() {
        return phase == Phase.ELECTABLE;
    }

    void onPromised(Ballot ballot) {
        promised = mayPromise() ? ballot : promised;
    }

    /** The intact voters were no quorum, so a leader with this ballot has the promises of all voters. */
    boolean follows(Ballot leader) {
        return isOld() && !leader.equals(Ballot.ZERO) && leader.equals(promised);
    }

    /** Returns true if this replica has learnt all that such a leader has inherited. */
    boolean hasCaughtUp(@Nullable Lineage lineage, long chosenUpTo) {
        return lineage != null
                && follows(lineage.id())
                && chosenUpTo >= lineage.last().leadSlot();
    }

    void end() {
        phase = Phase.NONE;
        promised = Ballot.ZERO;
    }
}
