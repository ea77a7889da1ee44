package synod.replica.paxos;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import synod.kernel.Member;
import synod.kernel.NodeId;
import synod.replica.log.PeerPort;
import synod.replica.wire.peer.PeerMessage;
import synod.service.zookeeper.session.LeaseTimes;

/**
 * Distinguishes a leader that has failed from one that only this server cannot reach, before the election begins. If a quorum misses the
 * leader, no session expires, and no other server would serve a client better. A wrong result only moves the time at which clients are sent
 * away: their leases do not depend on it.
 */
final class LeaderAbsence {
    /** A sign counts for this number of intervals, so that a late one leaves no gap. */
    private static final int VALID_INTERVALS = 3;

    private final NodeId self;
    private final PeerPort peers;
    private final PaxosLog log;
    private final Set<NodeId> linked;
    private final LeaseTimes times;

    /** The time at which each voter has last said that it misses the leader. */
    private final Map<NodeId, Long> missedAt = new TreeMap<>();

    private long inTouchAt;
    private long sentAt;

    /** @param linked a view of the linked peers */
    LeaderAbsence(NodeId self, PeerPort peers, PaxosLog log, Set<NodeId> linked, LeaseTimes times, long now) {
        this.self = self;
        this.peers = peers;
        this.log = log;
        this.linked = linked;
        this.times = times;
        this.inTouchAt = now;
        this.sentAt = now;
    }

    /** A peer misses the leader. */
    void onMissed(long now, NodeId peer) {
        if (isVoter(peer)) {
            missedAt.put(peer, now);
        }
    }

    /** Informs the peers while this server misses the leader. Returns true if a quorum misses it too. Due at least for each report. */
    boolean check(long now) {
        if (log.liveness(now).isInTouch()) {
            inTouchAt = now;
            return false;
        }
        // Between short gaps, the leader's timers run.
        if (now - inTouchAt < times.slackNanos()) {
            return false;
        }
        if (isVoter(self) && now - sentAt >= times.reportNanos()) {
            sentAt = now;
            linked.forEach(peer -> peers.send(peer, new PeerMessage.LeaderMissed()));
        }
        missedAt.values().removeIf(at -> now - at > VALID_INTERVALS * times.reportNanos());
        List<Member> voters = log.membership().voters();
        long missing = 0;
        for (int i = 0; i < voters.size(); i++) {
            NodeId voter = voters.get(i).id();
            missing |= voter.equals(self) || missedAt.containsKey(voter) ? 1L << i : 0;
        }
        return log.membership().quorums().isPrepareQuorum(missing);
    }

    private boolean isVoter(NodeId server) {
        return log.membership().indexOf(server) >= 0;
    }
}
