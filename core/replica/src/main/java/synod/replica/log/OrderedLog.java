package synod.replica.log;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Health;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.AskerVote;
import synod.multipaxos.ChangeMode;
import synod.multipaxos.ConsensusNote.ChangeRefusal;
import synod.multipaxos.LogMemory;
import synod.replica.wire.peer.ClusterId;

/**
 * A log of commands that all servers deliver in the same order. A leader appends to it. This is the side of its users; the replica
 * gives it its inputs. Times are monotonic nanoseconds.
 */
public interface OrderedLog {
    /** Appends a command. Only for a leader with {@link #hasRoom}. */
    void propose(long now, Bytes command);

    /**
     * Asks up to which slot a state must be applied to contain everything chosen before now. Only for a leader.
     *
     * @param asker the server that needs the answer; null for this one
     * @param vote the {@link #askerVote} of that server
     */
    void readIndex(long token, Confirmation confirmation, @Nullable NodeId asker, @Nullable AskerVote vote);

    /** Returns this server's part of the quorum for a question that goes to the leader now, if the leader can use it. */
    @Nullable
    AskerVote askerVote();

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

    /** Returns true while this server applies the journal that it has found at its start. */
    boolean isReplaying();

    /** Returns true while the state may lack a part of that journal: during the replay, and while it waits to repeat a failed read. */
    boolean isPartlyLoaded();

    /**
     * Prepares the journal for a snapshot of the applied state.
     *
     * @return the first position of the journal that a restart with this snapshot needs
     */
    long beginSnapshot(long now);

    /** Records that everything delivered so far is chosen. The next start then delivers it again without other servers. */
    void recordProgress();

    /** Returns the known leader, which can be this server. */
    @Nullable
    NodeId leader();

    /** Returns true if this server leads and has applied everything that was chosen before. */
    boolean isLeading();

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

    /** Returns the cluster of this log. A server that still waits for its first snapshot takes each log for the first one. */
    ClusterId cluster();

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

    /** Returns the memory that the values of the log occupy. */
    LogMemory memory();

    /** Returns true if the log needs a snapshot to shorten its journal. Without one it soon takes no more commands. */
    default boolean needsSnapshot() {
        return memory().needsSnapshot();
    }

    /** Returns the bytes that the log can take from {@link #needsSnapshot} on. */
    default long snapshotRoomBytes() {
        return memory().snapshotRoomBytes();
    }

    /** Returns the sum of the heap of all values that the log has delivered. */
    default long deliveredBytes() {
        return memory().deliveredBytes();
    }

    /** Returns the state of this server and of its peers. */
    Health health(long now);
}
