package synod.multipaxos;

import java.util.function.LongSupplier;
import synod.kernel.NodeId;

/** A fact that the host tells a replica of the log. Unlike an {@link Event}, it has no time and no effects: the next step acts on it. */
public sealed interface Notice {
    /** A part of the protocol that all members understand. */
    enum Allowed implements Notice {
        /** The present leadership may ask for short leases, or for none. */
        SHORT_LEASES,
        /** This replica may begin a {@link Lineage}. Any two prepare quorums must intersect. */
        LOG_MATCHING,
        /** This replica may vote before its disk has a value. */
        EARLY_VOTES,
        /** This replica may give an {@link AskerVote}. */
        ASKER_VOTES
    }

    /** The disk of this replica is an earlier state of itself. Its vote ends at once, and its roles in the next step. */
    record OldCopyRevealed() implements Notice {}

    /** Allows or forbids an election by all voters. They must all understand {@link Message.Promise#isOldCopy}, and match their logs. */
    record OldCopyElection(boolean isAllowed) implements Notice {}

    /** The only fact that counts in the progress report of a diverged peer. */
    record DivergedProgress(NodeId peer, boolean isVoting) implements Notice {}

    /** The duration of an fsync during the start. Until this replica has measured a round, its elections count with that. */
    record FirstFsync(long nanos) implements Notice {}

    /** The source of the slot of the last membership change. A host can leave out the changes that only add or drop a learner. */
    record MembersVersion(LongSupplier source) implements Notice {}
}
