package synod.replica.log;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.ChangeMode;
import synod.multipaxos.ConsensusNote.ChangeRefusal;
import synod.multipaxos.Entry;
import synod.replica.wire.peer.PeerMessage;

/**
 * A log of commands that all servers deliver in the same order. A leader appends to it. Times are monotonic nanoseconds.
 */
public interface OrderedLog {
    /** The receiver of what the log delivers. It may call the log back, but only for {@link OrderedLog#readIndex}. */
    interface Listener {
        /** The next slot holds a command. Every slot is delivered once, in order, by one of four methods. */
        void onCommand(long slot, Bytes command);

        /** The next slot begins a leadership. */
        void onLeadership(long slot);

        /** The next slot holds the members from there on. */
        void onMembership(long slot, Membership membership);

        /** This server has learnt which ensemble it belongs to, so {@link OrderedLog#deliveredMembership} can be another one. */
        void onFormed();

        /** The next slot is empty. */
        void onEmptySlot(long slot);

        /** Answers {@link OrderedLog#readIndex}; {@code slot} is -1 if the log cannot answer. */
        void onReadIndex(long token, long slot);

        /** This server leads from now on and takes commands, or it does not any more. */
        void onLeading(boolean isLeading);

        /** This server has asked another voter to lead. Comes before {@link #onLeading}. */
        void onHandedOver();

        /** Another leader is known, or none. */
        void onLeader(@Nullable NodeId leader);

        /** Some commands that were proposed here will not be chosen as they were proposed. */
        void onProposalsDropped();

        /** The peers have forgotten the slots that this server needs; {@code from} has a snapshot. */
        void onSnapshotNeeded(NodeId from);

        /** A peer needs a newer snapshot than this server has. */
        void onSnapshotWanted();

        /** The ensemble began with another state than this server. */
        void onWrongState();
    }

    /** Registers the receiver; to be called once, before any input. */
    void start(Listener listener);

    /** Takes a message of the log's protocol. */
    void onMessage(long now, NodeId from, PeerMessage.Paxos message);

    /** A link to a peer is up or down. */
    void onLink(long now, NodeId peer, boolean isUp);

    /** A part of a long message of a peer has arrived. */
    void onReceiving(long now, NodeId peer);

    /**
     * Time has passed.
     *
     * @param coin 64 random bits, drawn for this call alone
     */
    void onTick(long now, long coin);

    /** All records up to this position of the journal are durable. */
    void onDurable(long now, long journalPosition);

    /** Appends a command. Only for a leader with {@link #hasRoom}. */
    void propose(long now, Bytes command);

    /** Asks up to which slot a state must be applied to contain everything chosen before now. Only for a leader. */
    void readIndex(long token, boolean needsQuorum);

    /** Takes the events that calls of {@link #readIndex} have left. */
    void run(long now);

    /**
     * Gives leadership to another server, if this server leads.
     *
     * @param to the next leader; null for the voter that has the most of the log
     */
    void transfer(long now, @Nullable NodeId to);

    /**
     * Proposes other members, or checks that this is possible.
     *
     * @return the reason why this server cannot propose them now, or null
     */
    @Nullable
    ChangeRefusal changeMembership(long now, Membership membership, ChangeMode mode);

    /** Returns true if the log needs a snapshot to shorten its journal. Without one it soon takes no more commands. */
    boolean needsSnapshot();

    /** Returns the bytes that the log can take from {@link #needsSnapshot} on. */
    long snapshotRoomBytes();

    /** Returns the sum of the heap of all values that the log has delivered. */
    long deliveredBytes();

    /**
     * Makes the log take no commands, from this server or from peers, or ends that. Elections and reads continue. To be called
     * for each batch of inputs: it also reports when commands begin to wait for any other lack of memory.
     */
    void holdCommands(boolean isHeld);

    /** Returns the approximate heap that the values of the log occupy. */
    long memoryBytes();

    /** Returns the limit of {@link #memoryBytes}. A few messages may exceed it. */
    long maxMemoryBytes();

    /** Returns how often commands have begun to wait for memory. */
    long memoryWaits();

    /** A snapshot of this slot and length is durable. */
    void onSnapshotSaved(long now, long slot, long bytes);

    /** A peer reads a snapshot, and then needs the slots after it. */
    void onSnapshotRead(long now, NodeId peer);

    /** A peer has reported the slot up to which it knows all chosen values. */
    void onProgress(NodeId peer, long chosenUpTo);

    /** The disk has read chosen values from the journal, for a peer or for this server. */
    void onJournalRead(long now, NodeId reader, long firstSlot, List<Entry> entries);

    /** Returns the number of slots that are known to be chosen, and that this server lacks. */
    long missingSlots();

    /** Returns true if the disk limits the commands that this server takes. */
    boolean isDiskSlow();

    /** Returns the time from a proposal until this server knows that it is chosen, in the slowest recent case. */
    long roundNanos();

    /** Lets this leader ask for leases that follow the round trip. Only servers with feature level 3 understand that. */
    void allowShortLeases();

    /** Returns true while this server applies the journal that it has found at its start. */
    boolean isReplaying();

    /**
     * Prepares the journal for a snapshot of the applied state.
     *
     * @return the first position of the journal that a restart with this snapshot needs
     */
    long beginSnapshot(long now);

    /** Records that everything delivered so far is chosen. The next start then delivers it again without other servers. */
    void recordProgress();

    /** Returns the time at which {@link #onTick} is due. */
    long deadline();

    /** Returns the known leader, which can be this server. */
    @Nullable
    NodeId leader();

    /** Returns true if this server leads and has applied everything that was chosen before. */
    boolean isLeading();

    /** Returns true if this server leads, and answers of a quorum keep arriving. */
    boolean isFollowed(long now);

    /** Returns true if this server has just heard its leader or, as the leader, a quorum. */
    boolean isInTouch(long now);

    /** Returns true if this server {@link #isInTouch}, and has seen its present leader choose a slot. */
    boolean isLeaderWorking(long now);

    /** Returns true if this server takes part in an election to which a quorum has agreed. */
    boolean isElecting(long now);

    /** Returns how long the leader has not heard this server, in nanoseconds; 0 if it has, or if there is no leader. */
    long unheardNanos();

    /** Returns true if this server votes. */
    boolean isVoting();

    /** Returns true if a leader can append another command. */
    boolean hasRoom();

    /** Returns the slot up to which everything is chosen, as far as this server knows. */
    long chosenUpTo();

    /** Returns the position of the last record that this server has written to its journal. */
    long persistedUpTo();

    /** Returns the position up to which the records of this server are durable. */
    long durableUpTo();

    /** Returns the random number of the ensemble; 0 before it is formed. */
    long ensembleId();

    /** Returns the number of the leadership, or of the last attempt to lead. */
    long round();

    /** Returns the newest members that this server knows. */
    Membership membership();

    /** Returns the slot in which {@link #membership} was chosen; 0 for the first members. */
    long newestMembershipSlot();

    /** Returns the slot in which {@link #deliveredMembership} was chosen; 0 for the first members. */
    long membershipSlot();

    /** Returns the members after the last delivered slot. */
    Membership deliveredMembership();

    /** Returns what the log itself needs after a start from a snapshot of the last delivered slot. */
    Bytes snapshotState();
}
