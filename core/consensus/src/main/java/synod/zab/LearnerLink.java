package synod.zab;

import java.util.ArrayDeque;

/** Connection of a leader to one learner. */
final class LearnerLink {
    /** Progress of a learner. */
    enum Phase {
        /** The learner has connected. */
        CONNECTED,
        /** The learner has promised the epoch of the leader. */
        PROMISED,
        /** The learner receives the initial history, and all later transactions. */
        SYNCING,
        /** The learner has stored the initial history. */
        SYNCED
    }

    final long connection;
    final boolean isObserver;

    /** Version of the active members of the learner when it connected. */
    final long membersVersion;

    Phase phase = Phase.CONNECTED;

    /** Last logged transaction of the learner when it made its promise. */
    long peerZxid;

    /** Last transaction of the initial history that the learner was sent. */
    long initialEnd = Zxid.UNKNOWN;

    /** Time after which the leader gives up the learner if no message arrives. */
    long deadline;

    /** Time at which the learner had stored the initial history. It answers proposals only afterwards. */
    long syncedAt;

    /** True if the learner has voted in an election since its last message on this connection. */
    boolean hasVoted;

    private record Sent(long zxid, long at) {}

    private final ArrayDeque<Sent> unacknowledged = new ArrayDeque<>();

    LearnerLink(long connection, boolean isObserver, long membersVersion) {
        this.connection = connection;
        this.isObserver = isObserver;
        this.membersVersion = membersVersion;
    }

    /** Returns true if the learner receives new transactions. */
    boolean isForwarding() {
        return phase == Phase.SYNCING || phase == Phase.SYNCED;
    }

    void onProposalSent(long zxid, long now) {
        unacknowledged.add(new Sent(zxid, now));
    }

    /** Returns false if this is not the answer to the oldest open proposal. */
    boolean acknowledge(long zxid) {
        Sent oldest = unacknowledged.poll();
        return oldest != null && oldest.zxid == zxid;
    }

    /** Returns the time at which the oldest open proposal was sent, or a time far in the future. */
    long oldestSentAt() {
        Sent oldest = unacknowledged.peek();
        return oldest == null ? Long.MAX_VALUE / 2 : Math.max(oldest.at, syncedAt);
    }
}
