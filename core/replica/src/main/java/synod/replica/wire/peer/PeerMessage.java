package synod.replica.wire.peer;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Health;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.AskerVote;
import synod.multipaxos.ChangeMode;
import synod.multipaxos.Message;
import synod.paxos.Ballot;

/** A message from one server to another. */
public sealed interface PeerMessage {
    /**
     * A message of Multi-Paxos.
     *
     * @param message the message
     * @param lineageId identifies the lineage of the sender; null below the fifth feature level
     */
    record Paxos(Message message, @Nullable Ballot lineageId) implements PeerMessage {
        /** Creates the message of a server without a lineage. */
        public Paxos(Message message) {
            this(message, null);
        }
    }

    /**
     * Writes of the sender's clients, for the leader to order.
     *
     * @param requestBatch the writes, in a format that the replica defines
     */
    record Submit(Bytes requestBatch) implements PeerMessage {}

    /**
     * Asks a server to send all batches and barriers again that have no answer yet. A leader sends it when it starts to accept
     * requests, and when a batch of the receiver is missing.
     */
    record SendAgain() implements PeerMessage {}

    /**
     * Asks the leader to raise the feature level as soon as all servers support a higher one. An operator has finished an
     * upgrade.
     */
    record FinishUpgrade() implements PeerMessage {}

    /**
     * Reports the sessions whose clients were active at the sender since its last report.
     *
     * @param sessions the ids; the caller must not change the array afterwards
     */
    @SuppressWarnings("ArrayRecordComponent") // An array is faster here. The methods below compare its content.
    record Touches(long[] sessions) implements PeerMessage {
        @Override
        public boolean equals(Object other) {
            return other instanceof Touches touches && Arrays.equals(sessions, touches.sessions);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(sessions);
        }

        @Override
        public String toString() {
            return "Touches" + Arrays.toString(sessions);
        }
    }

    /**
     * Asks the leader for the slot that a server must have applied before it answers the reads that wait for this barrier.
     *
     * @param token identifies the barrier in the reply
     */
    record Barrier(long token) implements PeerMessage {}

    /**
     * A {@link Barrier} that a quorum must confirm. Its answer also confirms the report of the sessions, of which there may be none. Only
     * for a peer that supports the fourth feature level.
     *
     * @param mayWait true if the next regular round of heartbeats is early enough; only for a peer that supports the sixth level
     * @param vote the sender's part of that quorum; only at the seventh level, and only for a barrier that may not wait
     */
    record QuorumBarrier(
            long token,
            Touches touches,
            boolean mayWait,
            @Nullable AskerVote vote) implements PeerMessage {}

    /**
     * A {@link QuorumBarrier} for a session that waits for its attachment. It gets no answer if the leader has submitted the expiry of that
     * session, or knows another attachment. Only at the seventh feature level.
     */
    record Renewal(long token, long session, long attachment) implements PeerMessage {}

    /** Says that the sender, a voter, has not heard a leader for a while. Only for a peer that supports the fourth feature level. */
    record LeaderMissed() implements PeerMessage {}

    /**
     * Answer to a barrier. A second one with a lower slot can follow.
     *
     * @param token the token of the barrier
     * @param slot the slot to wait for; negative if the sender is not the leader
     */
    record BarrierReply(long token, long slot) implements PeerMessage {}

    /**
     * Asks for a part of the newest snapshot at or above a slot.
     *
     * @param slot the lowest slot for the first part; for later parts, the slot of the first reply
     * @param offset the offset of the part in the file
     * @param max the maximum length of the part in bytes
     */
    record SnapshotRequest(long slot, long offset, int max) implements PeerMessage {}

    /**
     * A part of a snapshot.
     *
     * @param slot the slot of the snapshot
     * @param offset the offset of the part in the file
     * @param total the length of the file in bytes
     * @param bytes the part; empty if the sender does not have this snapshot any more
     */
    record SnapshotChunk(long slot, long offset, long total, Bytes bytes) implements PeerMessage {}

    /**
     * The running digest of the sender's state, for comparison.
     *
     * @param slot the last slot that is included
     * @param digest the digest
     */
    record StateDigest(long slot, long digest) implements PeerMessage {}

    /**
     * Asks the leader to propose other members.
     *
     * @param token identifies the request in the answer
     * @param replacedSlot slot of the members that the sender knows; the leader refuses if it knows newer ones
     * @param members the wanted members
     */
    record ChangeMembers(long token, ChangeMode mode, long replacedSlot, Membership members) implements PeerMessage {}

    /** Answer to {@link ChangeMembers}. */
    record MembersAnswer(long token, Verdict verdict) implements PeerMessage {
        /** The decision of the leader. */
        public enum Verdict {
            /** It has proposed them, or could do so. */
            ACCEPTED(0),
            /** It does not lead. */
            NOT_LEADING(1),
            /** It knows newer members than the sender. */
            OUTDATED(2),
            /** An earlier change is not complete. */
            IN_PROGRESS(3),
            /** No quorum of the wanted voters is connected. */
            NO_QUORUM(4),
            /** A new voter is not connected, or has not caught up. */
            VOTER_BEHIND(5);

            private final int code;

            Verdict(int code) {
                this.code = code;
            }

            /** Returns the number in an encoded message. */
            int code() {
                return code;
            }
        }
    }

    /**
     * Reports the servers in the sender's configuration file.
     *
     * @param text the lines of the servers
     */
    record ListedServers(Bytes text) implements PeerMessage {}

    /**
     * Reports the progress of the sender, several times a second.
     *
     * @param appliedSlot the last slot that it has applied
     * @param completeSlot the slot of the newest membership whose change it knows to be complete
     * @param isVoting false if it is no voter, or recovers
     * @param isFileNew true if its configuration file was edited since the members last changed
     * @param requestNanos the age of the change of the members that it was asked for; 0 for none
     * @param isCatchingUp true if that change waits for a new voter
     * @param release the version of its software
     * @param health null if the sender or the receiver does not support feature level 4
     */
    record Progress(
            long appliedSlot,
            long completeSlot,
            boolean isVoting,
            boolean isFileNew,
            long requestNanos,
            boolean isCatchingUp,
            Bytes release,
            Health.@Nullable Report health)
            implements PeerMessage {}

    /**
     * Asks the leader to hand leadership over.
     *
     * @param to the next leader; null for the voter that has the most of the log
     */
    record Transfer(@Nullable NodeId to) implements PeerMessage {}

    /**
     * Report of a server about its disks, every second.
     *
     * @param isShort true if a disk is almost full
     * @param isSick true if the server has given leadership away because of its disk
     * @param fsyncMicros the present duration of an fsync
     * @param backupMillis the time of the last backup of the ensemble, in milliseconds since 1970; 0 for none
     */
    record ServerReport(boolean isShort, boolean isSick, long fsyncMicros, long backupMillis) implements PeerMessage {}

    /**
     * The requests of a server for limits, or the answer of the leader.
     *
     * @param isAnswer true if the values are parts of a million that the receiver may use; false if they are numbers of requests
     * @param entries at most {@value #MAX_ENTRIES}
     */
    record Limits(boolean isAnswer, List<Entry> entries) implements PeerMessage {
        /** The maximum number of limits in one message. */
        public static final int MAX_ENTRIES = 1_000;

        /** The value for one limit, by its name. */
        public record Entry(Bytes name, long value) {}
    }

    /**
     * The sender can go back to ZAB. Servers repeat this report until the migration is finished.
     *
     * @param diskId random number of its journal
     * @param isInSync true if it has the state and, as a voter, votes
     * @param knowsMembers true if it would have the present members with ZAB too
     * @param hasStoredSwitch true if it has applied the switch, and would apply it again after a restart
     */
    record SwitchReport(long diskId, boolean isInSync, boolean knowsMembers, boolean hasStoredSwitch)
            implements PeerMessage {}

    /**
     * The sessions that a leader had not heard for a long time when it handed over. Only from the third feature level on.
     *
     * @param leadership the number of the sender's leadership
     * @param entries at most {@value #MAX_ENTRIES}
     */
    record SilentSessions(long leadership, List<Silence> entries) implements PeerMessage {
        /** Further sessions get a whole timeout, so that the message does not delay the election. */
        public static final int MAX_ENTRIES = 4_096;

        /** One session, with the attachment that was silent. */
        public record Silence(long session, long attachment, long silentMillis) {}
    }

    /** Asks for the digest of the receiver's present state. Only for a peer that supports the third feature level. */
    record DigestRequest() implements PeerMessage {}

    /** Answers a {@link DigestRequest} with the digest after the last applied slot. */
    record DigestReply(long slot, long digest) implements PeerMessage {}

    /**
     * Describes the sender's copy of the data. A server without a quorum repeats it, and one with a quorum answers with its own. Only for a
     * peer that supports the fifth feature level.
     *
     * @param lastSlot the sender has all values up to this slot, chosen or accepted
     * @param highestSlot above {@code lastSlot} if the sender has values after a gap
     */
    record CopyReport(long lastSlot, long highestSlot, boolean hasCluster, boolean isVoting, boolean hasQuorum)
            implements PeerMessage {}

    /**
     * Says that the sender has stopped for another quorum, which has a membership change that the sender lacks. It is repeated while the
     * contact lasts. Only for a peer that supports the sixth feature level.
     *
     * @param voter the server of the other side that the sender reaches
     * @param membersVersion the version of the members with which the sender has compared
     * @param lacksChange true if the other side also lacks a change of the sender
     * @param hasCommonList true if the sender and that voter have the same voters in their files
     */
    record Overtaken(NodeId voter, long membersVersion, boolean lacksChange, boolean hasCommonList)
            implements PeerMessage {}

    /**
     * Says that the sender has stopped, because a voter of its file belongs to another ensemble. It is repeated while that lasts. Only for a
     * peer that supports the sixth feature level.
     *
     * @param hasSameList true if that ensemble serves under the member list of the sender
     */
    record ForeignVoter(NodeId voter, boolean hasSameList) implements PeerMessage {}

    /**
     * The ports that the sender has opened besides those of its server line. It is the first message of a connection. Only for a peer that
     * supports the seventh feature level.
     *
     * @param admin 0 if it has no admin port
     * @param isAdminLocal true if the admin port listens only on loopback
     * @param locks 0 if it has no lock port
     * @param key a random secret of the sender's process, by which its admin port proves that it belongs to that process
     */
    record Ports(int admin, boolean isAdminLocal, int locks, Bytes key) implements PeerMessage {
        /** The length of a key. */
        public static final int KEY_BYTES = 32;
    }

    /** A message about leader priorities. Only at the seventh feature level. */
    record Priority(PriorityMessage message) implements PeerMessage {}
}
