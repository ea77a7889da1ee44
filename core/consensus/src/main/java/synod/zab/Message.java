package synod.zab;

import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;

/**
 * Message between two servers. All messages except {@link Notification} belong to a connection that a learner opened to
 * its leader. The messages of one connection arrive in order and without gaps until the connection ends.
 */
public sealed interface Message {
    /** Number of the connection of messages that a server sends to itself, and of notifications. */
    long NO_CONNECTION = 0;

    /** Returns the number that the learner gave to the connection. A new connection has a new number. */
    long connection();

    /** A message that only a leader sends, and only to a learner. */
    sealed interface FromLeader extends Message {}

    /**
     * Tells another server the state and the vote of the sender. It belongs to no connection, and may be lost.
     *
     * @param state state of the sender
     * @param vote vote of the sender
     * @param members active members of the sender; null if they cannot change
     */
    record Notification(
            ServerState state, ElectionVote vote, @Nullable ZabMembers members) implements Message {
        /** Creates a vote of an ensemble with fixed members. */
        public Notification(ServerState state, ElectionVote vote) {
            this(state, vote, null);
        }

        @Override
        public long connection() {
            return NO_CONNECTION;
        }
    }

    /**
     * Opens a connection from a learner to its leader (FOLLOWERINFO or OBSERVERINFO).
     *
     * @param acceptedEpoch highest epoch that the learner has promised
     * @param isObserver true if the learner is an observer
     * @param membersVersion version of the active members of the learner
     */
    record LearnerInfo(long connection, long acceptedEpoch, boolean isObserver, long membersVersion)
            implements Message {
        /** Creates the message of a learner with the first members. */
        public LearnerInfo(long connection, long acceptedEpoch, boolean isObserver) {
            this(connection, acceptedEpoch, isObserver, 0);
        }
    }

    /**
     * Announces the epoch of the leader and asks for a promise (LEADERINFO).
     *
     * @param epoch epoch of the leader
     */
    record LeaderInfo(long connection, long epoch) implements FromLeader {}

    /**
     * Promises the epoch of the leader (ACKEPOCH).
     *
     * @param currentEpoch epoch of the last leader whose history the learner has stored, or {@link #ALREADY_PROMISED}
     * @param zxid last logged transaction of the learner
     */
    record EpochAck(long connection, long currentEpoch, long zxid) implements Message {
        /** Instead of an epoch: the learner had promised this epoch before, so the leader must not count the answer. */
        public static final long ALREADY_PROMISED = -1;
    }

    /**
     * Starts a synchronization in which the learner keeps its whole history (DIFF).
     *
     * @param zxid last committed transaction of the leader, for information only
     */
    record Diff(long connection, long zxid) implements FromLeader {}

    /**
     * Starts a synchronization in which the learner first removes the end of its history (TRUNC).
     *
     * @param zxid last transaction to keep
     */
    record Trunc(long connection, long zxid) implements FromLeader {}

    /**
     * Starts a synchronization with a snapshot (SNAP). When the leader sends this message, its host adds the state after all delivered transactions.
     *
     * @param zxid last transaction in the snapshot
     */
    record Snap(long connection, long zxid) implements FromLeader {}

    /**
     * Proposes a transaction (PROPOSAL).
     *
     * @param transaction the next transaction after the previous proposal
     */
    record Proposal(long connection, Transaction transaction) implements FromLeader {}

    /**
     * Commits the oldest open proposal (COMMIT).
     *
     * @param zxid id of that proposal
     * @param nextLeader leader of the new members (COMMITANDACTIVATE); null if the members stay
     */
    record Commit(long connection, long zxid, @Nullable NodeId nextLeader) implements FromLeader {
        /** Commits a proposal that keeps the members. */
        public Commit(long connection, long zxid) {
            this(connection, zxid, null);
        }
    }

    /**
     * Sends a committed transaction to an observer (INFORM).
     *
     * @param transaction the next committed transaction
     * @param nextLeader leader of the new members (INFORMANDACTIVATE); null if the members stay
     */
    record Inform(
            long connection,
            Transaction transaction,
            @Nullable NodeId nextLeader) implements FromLeader {
        /** Sends a transaction that keeps the members. */
        public Inform(long connection, Transaction transaction) {
            this(connection, transaction, null);
        }
    }

    /**
     * Ends the initial history (NEWLEADER). The learner makes it durable before it answers.
     *
     * @param epoch epoch of the leader
     * @param members newest members of the leader; null if they cannot change
     */
    record NewLeader(long connection, long epoch, @Nullable ZabMembers members) implements FromLeader {
        /** Creates the message of an ensemble with fixed members. */
        public NewLeader(long connection, long epoch) {
            this(connection, epoch, null);
        }
    }

    /**
     * Allows the learner to serve clients (UPTODATE).
     */
    record UpToDate(long connection) implements FromLeader {}

    /**
     * Confirms that a transaction and all earlier ones of the epoch are durable (ACK).
     *
     * @param zxid id of the transaction, or {@code (epoch, 0)} for the initial history
     */
    record Ack(long connection, long zxid) implements Message {}

    /**
     * Shows that the leader works. The learner sends the message back (PING).
     *
     * @param zxid last proposal of the leader
     */
    record Ping(long connection, long zxid) implements Message {}

    /**
     * The connection has ended. A core sends this message to close a connection. The host also delivers it when a connection breaks.
     */
    record Closed(long connection) implements Message {}
}
