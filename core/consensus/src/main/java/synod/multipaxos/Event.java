package synod.multipaxos;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Health;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/** Input of a replica of the log. */
public sealed interface Event {
    /**
     * A message arrived. Messages that this node sent to itself arrive in the same way.
     *
     * @param lineageId the {@link LogMatching#lineageId} of a peer when it sent the message
     */
    record Received(NodeId from, Message message, @Nullable Ballot lineageId) implements Event {
        /** A message arrived from this node, or from a peer without a lineage. */
        public Received(NodeId from, Message message) {
            this(from, message, null);
        }
    }

    /**
     * Time has passed. A tick is due at {@link MultiPaxos#deadline()}; an earlier or additional one does no harm.
     *
     * @param coin 64 random bits, drawn for this tick
     */
    record Tick(long coin) implements Event {}

    /**
     * Adds a command to the log. Only an established leader with room in its window accepts it. Otherwise the command
     * is dropped and reported with {@link ConsensusNote.ProposalDropped}.
     *
     * @param command must not change
     * @param mayBeEarly true if the early votes of all voters may choose it
     * @param isOrdinary true if a follower may learn it before the leader. All voters must understand {@link Message.LeaderVote}
     */
    record Propose(Bytes command, boolean mayBeEarly, boolean isOrdinary) implements Event {
        /** Proposes a command that needs the disks of a quorum, and that the leader learns first. */
        public Propose(Bytes command) {
            this(command, false, false);
        }
    }

    /**
     * Asks for the slot up to which the state must be applied to answer a linearizable read that arrives now. The
     * answer is a note, {@link ConsensusNote.ReadReady} or {@link ConsensusNote.ReadRefused}.
     *
     * @param token identifies the question in the answer
     * @param isLeaseEnough true if a valid lease is enough; otherwise the leader asks a quorum
     * @param mayWait true if nobody waits for the answer, so that the next regular round of heartbeats is early enough
     * @param asker the peer that has the read; null for this node
     * @param vote the {@link MultiPaxos#askerVote} of that peer
     */
    record ReadIndex(
            long token,
            boolean isLeaseEnough,
            boolean mayWait,
            @Nullable NodeId asker,
            @Nullable AskerVote vote) implements Event {
        /** Creates a question for which a client of this node waits. */
        public ReadIndex(long token, boolean isLeaseEnough) {
            this(token, isLeaseEnough, false, null, null);
        }
    }

    /**
     * Transfers the leadership.
     *
     * @param to the new leader, or null for the most suitable voter
     */
    record Transfer(@Nullable NodeId to) implements Event {}

    /** A snapshot is durable on this node. A restart needs no slots up to the slot of the snapshot. */
    record SnapshotSaved(long slot) implements Event {}

    /**
     * Answers a {@link JournalNote.Read}.
     *
     * @param entries the values from {@code firstSlot} on, up to the first one that is unreadable
     * @param isEarly true if the record of the first slot may not have been durable yet
     */
    record JournalRead(NodeId reader, long firstSlot, List<Entry> entries, boolean isEarly) implements Event {}

    /**
     * The disks of this node have come closer to the log, or have fallen further behind.
     *
     * @param isStalled true if the journal is full, or has completed no write for {@link PaxosSettings#longestSilenceNanos}
     * @param isOutOfSpace true if a disk has no free space, even if the journal still writes
     */
    record DiskChanged(DiskPressure pressure, boolean isStalled, boolean isOutOfSpace) implements Event {}

    /**
     * A peer has reported its progress. The hosts exchange these reports, because the followers send each other no messages of the log.
     *
     * @param learnt it knows all chosen values up to this slot
     * @param completeSlot it knows that the change of the members in this slot is complete
     * @param report its {@link Health#own}; null if its release does not send that
     */
    record Reported(NodeId peer, long learnt, long completeSlot, boolean isVoting, Health.@Nullable Report report)
            implements Event {}

    /** The connection to a peer broke. The peer may still be running. */
    record LinkDown(NodeId peer) implements Event {}

    /** A connection to a peer was established. Earlier messages may be lost. */
    record LinkUp(NodeId peer) implements Event {}

    /** A part of a long message has arrived. The peer is running, and its later messages wait behind this one. */
    record Receiving(NodeId peer) implements Event {}

    /**
     * Replaces the membership. The leader reports {@link ConsensusNote.MembershipChangeRefused} if this is not possible now.
     */
    record ChangeMembership(Membership membership, ChangeMode mode) implements Event {}
}
