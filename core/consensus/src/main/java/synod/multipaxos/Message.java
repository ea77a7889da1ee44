package synod.multipaxos;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/**
 * Message between replicas of the log. It may be lost, repeated or late. The receiver knows the sender from the
 * connection, so no message names its sender.
 */
public sealed interface Message {
    // ---- election

    /**
     * Asks whether the receiver would promise a ballot. The question changes no durable state, so a replica that is cut
     * off does not disturb a leader that the other replicas hear.
     *
     * @param ballot the ballot that the sender would use
     * @param chosenUpTo the sender knows that every slot up to this one is chosen
     */
    record PreVote(Ballot ballot, long chosenUpTo) implements Message {}

    /**
     * Answers a {@link PreVote}: the sender hears no leader either, and would promise the ballot.
     *
     * @param waitNanos the asker should wait for this time, because of a lease, a restart or an earlier asker
     */
    record PreVoteReply(Ballot ballot, long waitNanos) implements Message {}

    /**
     * Phase 1a for all slots from {@code firstSlot} on. Asks for a promise to accept nothing below {@code ballot}, and
     * for the accepted values.
     *
     * @param released the ballot of a leader that gave up its lease in favour of the sender, or {@link Ballot#ZERO}
     */
    record Prepare(Ballot ballot, long firstSlot, Ballot released) implements Message {}

    /**
     * Phase 1b, or one page of it if there are too many values for one message. The voter sends it after the promise is
     * durable.
     *
     * @param firstSlot the first slot of the request
     * @param entries accepted values of slots from {@code firstSlot} on, in ascending order
     * @param nextSlot the first slot of the next page, or 0 if this is the last page
     * @param chosenUpTo the sender knows that every slot up to this one is chosen, so its entries up to here are chosen
     * @param generations the generations that the sender knows, its own among them
     * @param isInDoubt true if the sender may have lost early votes
     * @param isOldCopy true if the sender is an {@linkplain LogStatus#isOldCopy old copy}. The candidate then needs the promises of all voters
     */
    record Promise(
            Ballot ballot,
            long firstSlot,
            List<Entry> entries,
            long nextSlot,
            long chosenUpTo,
            NodeNumbers generations,
            boolean isInDoubt,
            boolean isOldCopy)
            implements Message {
        /** Creates the promise of a voter whose disk is current. */
        public Promise(
                Ballot ballot,
                long firstSlot,
                List<Entry> entries,
                long nextSlot,
                long chosenUpTo,
                NodeNumbers generations,
                boolean isInDoubt) {
            this(ballot, firstSlot, entries, nextSlot, chosenUpTo, generations, isInDoubt, false);
        }

        /** Returns the same page from an old copy. */
        public Promise ofOldCopy() {
            return new Promise(ballot, firstSlot, entries, nextSlot, chosenUpTo, generations, isInDoubt, true);
        }

        /** Creates the promise of a voter that has all its votes. */
        public Promise(
                Ballot ballot,
                long firstSlot,
                List<Entry> entries,
                long nextSlot,
                long chosenUpTo,
                NodeNumbers generations) {
            this(ballot, firstSlot, entries, nextSlot, chosenUpTo, generations, false);
        }

        /** Copies the list. */
        public Promise {
            entries = List.copyOf(entries);
        }
    }

    // ---- replication

    /**
     * Phase 2a for consecutive slots.
     *
     * @param firstSlot the slot of the first value
     * @param values one value per slot, at least one
     * @param chosenUpTo the leader knows that every slot up to this one is chosen
     */
    record Accept(Ballot ballot, long firstSlot, List<Value> values, long chosenUpTo) implements Message {
        /** Copies the list. */
        public Accept {
            values = List.copyOf(values);
        }
    }

    /**
     * Phase 2b for consecutive slots. The voter sends it after the values are durable.
     *
     * @param generations the generations that the sender knows, its own among them
     */
    record Accepted(Ballot ballot, long firstSlot, long lastSlot, NodeNumbers generations) implements Message {}

    /** An early vote: the kernel of the sender has the values. It counts only together with a vote of each other voter. */
    record Written(Accepted vote) implements Message {}

    /**
     * The durable vote of the leader, for a follower that is a quorum with it.
     *
     * @param withdrawals the number of the leader's last {@link Withdraw}; a later one makes this vote void
     * @param startId only the start of the receiver with this id may count the vote, because the next one has forgotten the withdrawals
     */
    record LeaderVote(Accepted vote, long withdrawals, long startId) implements Message {}

    /** Makes all earlier {@link LeaderVote}s void. The leader counts these messages from 1. */
    record Withdraw(Ballot ballot, long number) implements Message {}

    /**
     * Answers a {@link Withdraw}, or a {@link LeaderVote} for another start of the sender.
     *
     * @param number the last withdrawal that this start of the sender has received
     * @param learntUpTo no start of the sender has learnt a later slot from the votes of this leader so far
     * @param generations the generations that the sender knows, its own among them
     */
    record Withdrawn(Ballot ballot, long number, long learntUpTo, long startId, NodeNumbers generations)
            implements Message {}

    /** A replica sends this to itself after a {@link Record.EarlyVotes}. That record is durable when the message arrives. */
    record EarlyVotesStored(long upTo) implements Message {}

    /**
     * The sender knows a higher ballot than that of the request. This message is not needed for safety. It lets a
     * proposer skip the ballots that would be refused too.
     *
     * @param ballot the refused ballot
     * @param higher the higher ballot. A voter that takes back its answer to a {@link PreVote} names the leader that has returned instead
     */
    record Refused(Ballot ballot, Ballot higher) implements Message {}

    /**
     * The leader still leads.
     *
     * @param round number of this heartbeat, counted by the leader from 1
     * @param chosenUpTo the leader knows that every slot up to this one is chosen
     * @param heard the members that have sent the leader a message recently. A follower that is missing here receives
     *     messages from the leader, but the leader receives none from it
     * @param leaseNanos the lease that the leader asks for, {@link #FULL_LEASE} or {@link #NO_LEASE}
     * @param graceNanos the longest time that an election should wait for this leader after its connection breaks. It follows the round trip,
     *     which only the leader measures. Below feature level 6 it is 0, which stands for the length of the lease
     */
    record Heartbeat(Ballot ballot, long round, long chosenUpTo, List<NodeId> heard, long leaseNanos, long graceNanos)
            implements Message {
        /** Stands for {@link PaxosSettings#leaseNanos}. */
        public static final long FULL_LEASE = 0;

        /** The shortest lease that a heartbeat can ask for. The leader does not count on it. */
        public static final long NO_LEASE = 1;

        /** Creates a heartbeat that asks for the full lease. */
        public Heartbeat(Ballot ballot, long round, long chosenUpTo, List<NodeId> heard) {
            this(ballot, round, chosenUpTo, heard, FULL_LEASE, 0);
        }

        /** Copies the list. */
        public Heartbeat {
            heard = List.copyOf(heard);
        }

        long askedLeaseNanos(PaxosSettings settings) {
            return leaseNanos == FULL_LEASE ? settings.leaseNanos() : leaseNanos;
        }
    }

    /**
     * Answers a {@link Heartbeat}. The sender will promise no other node's ballot for the duration of a lease.
     *
     * @param round the round of the heartbeat. A replica without a vote sends 0, which grants no lease and only shows
     *     the leader that the replica is connected
     * @param chosenUpTo the sender knows that every slot up to this one is chosen
     * @param generations the generations that the sender knows, its own among them
     * @param diskId the sender's disk id if it has no vote, so that it can become a voter; otherwise 0
     * @param membershipSlot slot of the newest membership that the sender has on its disk, with all slots up to it; 0 for
     *     the first one
     */
    record HeartbeatAck(
            Ballot ballot, long round, long chosenUpTo, NodeNumbers generations, long diskId, long membershipSlot)
            implements Message {
        /** Creates the answer of a voter of the first membership. */
        public HeartbeatAck(Ballot ballot, long round, long chosenUpTo, NodeNumbers generations) {
            this(ballot, round, chosenUpTo, generations, 0, 0);
        }
    }

    /**
     * The leader's watermark. The leader sends it when it has no proposal that could carry the watermark. There is no
     * answer.
     *
     * @param upTo every slot up to this one is chosen
     */
    record Chosen(Ballot ballot, long upTo) implements Message {}

    /**
     * Asks the receiver to become the leader at once. The sender no longer leads and no longer uses its lease.
     *
     * @param ballot the ballot of the sender's leadership
     * @param chosenUpTo the sender knows that every slot up to this one is chosen
     */
    record TimeoutNow(Ballot ballot, long chosenUpTo) implements Message {}

    // ---- learning

    /** Asks for the chosen values of a range of slots. */
    record LearnRequest(long firstSlot, long lastSlot) implements Message {}

    /**
     * Answers a {@link LearnRequest}.
     *
     * @param firstSlot the first slot of the request
     * @param entries chosen values of consecutive slots from {@code firstSlot} on, as many as fit into a message; may
     *     be empty
     * @param firstKeptSlot the oldest slot that the sender still has. If it is above {@code firstSlot}, the receiver
     *     needs a snapshot
     * @param chosenUpTo the sender knows that every slot up to this one is chosen
     */
    record Learned(long firstSlot, List<Entry> entries, long firstKeptSlot, long chosenUpTo) implements Message {
        /** Copies the list. */
        public Learned {
            entries = List.copyOf(entries);
        }
    }

    // ---- bootstrap and recovery

    /** A message about the identity of a replica: a bootstrap or a recovery needs it. */
    sealed interface AboutIdentity extends Message {}

    /**
     * The founder of a new ensemble asks a voter for its disk id.
     *
     * @param diskId the founder's disk id
     * @param initialDigest digest of the initial membership and data. The voter refuses another digest than its own
     */
    record BootstrapRequest(long diskId, long initialDigest) implements AboutIdentity {}

    /**
     * Answers a {@link BootstrapRequest}.
     *
     * @param diskId the sender's disk id
     * @param founderDiskId the disk id of the request. The sender follows the founder with this disk id from now on
     * @param isRefused true if the sender has already answered a newer disk id of the founder
     */
    record BootstrapReply(long diskId, long founderDiskId, boolean isRefused) implements AboutIdentity {}

    /**
     * The founder reports that the ensemble exists.
     *
     * @param founderDiskId the founder's current disk id
     * @param diskIds the disk id of each voter when the ensemble was formed
     * @param answeredDiskId the value of {@link IdentityRequest#founderDiskId} if this message answers such a request,
     *     otherwise 0. The answer shows the receiver that {@code founderDiskId} is not older than that disk id
     */
    record BootstrapDone(long founderDiskId, NodeNumbers diskIds, long answeredDiskId) implements AboutIdentity {}

    /**
     * Asks for the identity of the ensemble. A replica sends it if it does not know whether the ensemble exists, or if
     * it has lost its promises.
     *
     * @param founderDiskId the founder's disk id that the sender answered last, or 0
     */
    record IdentityRequest(long founderDiskId) implements AboutIdentity {}

    /**
     * Answers an {@link IdentityRequest}. Only a replica that votes sends it.
     *
     * @param diskIds the disk id of each voter when the ensemble was formed
     * @param generations the generations that the sender knows, its own among them
     * @param membership the newest membership that the sender knows, or null for the first one
     */
    record IdentityReply(
            NodeNumbers diskIds,
            NodeNumbers generations,
            @Nullable ChosenMembership membership) implements AboutIdentity {
        /** Creates the reply of an ensemble that still has its first membership. */
        public IdentityReply(NodeNumbers diskIds, NodeNumbers generations) {
            this(diskIds, generations, null);
        }
    }

    /**
     * The sender has lost its promises and starts a new generation.
     *
     * @param generation higher than every generation in which the sender can have voted, unless the sender writes back the highest one first
     */
    record NewGeneration(long generation) implements AboutIdentity {}

    /**
     * Answers a {@link NewGeneration} after the new generation is durable at the sender. From now on the sender does
     * not count votes of earlier generations.
     *
     * @param generation the generation of the request
     * @param promised the highest ballot that the sender has promised
     * @param lastAccepted the highest slot in which the sender has accepted a value
     * @param chosenUpTo the sender knows that every slot up to this one is chosen
     * @param generations the generations that the sender knows, its own among them
     */
    record GenerationReply(
            long generation, Ballot promised, long lastAccepted, long chosenUpTo, NodeNumbers generations)
            implements AboutIdentity {}

    /**
     * A replica sends this to itself when it learns a membership. The message waits for the disk, so the membership and all
     * slots up to it are durable when it arrives.
     */
    record MembershipStored(long slot) implements Message {}

    // ---- log matching

    /**
     * The lineage of the sender, for a peer that is not known to have the same.
     *
     * @param chosenUpTo the sender knows that every slot up to this one is chosen
     * @param membershipSlot slot of the newest change of the member list that the sender knows
     * @param isWorking true if the sender votes in the quorum of an established leader
     * @param refused the id of the receiver's newer lineage if it contradicts the log of the sender; otherwise null
     * @param wantsAnswer false if this report is an answer
     */
    record LineageReport(
            Lineage lineage,
            long chosenUpTo,
            long membershipSlot,
            boolean isWorking,
            @Nullable Ballot refused,
            boolean wantsAnswer)
            implements Message {}
}
