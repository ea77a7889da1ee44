package synod.multipaxos;

import java.util.Arrays;
import synod.kernel.NodeId;

/** Tracks the signs that voters follow a leader. Unlike an answered round of heartbeats, such a sign says nothing about a lease. */
final class Following {
    private final MembershipIndex members;
    private final long timeoutNanos;
    private final PauseDetector pauses;

    /** Time at which each voter last showed that it follows this leader, by index. */
    private final long[] followedAt;

    Following(MembershipIndex members, PaxosSettings settings, long now) {
        this.members = members;
        this.timeoutNanos = settings.quorumTimeoutNanos();
        this.pauses = new PauseDetector(settings.electionTimeoutNanos(), now);
        this.followedAt = new long[members.voters().size()];
        Arrays.fill(followedAt, now);
    }

    void onFollowed(long now, NodeId voter) {
        followedAt[members.indexOf(voter)] = now;
    }

    /** Notes that this node runs. */
    void onTick(long now) {
        pauses.onTick(now);
    }

    /** Returns true if this node has run long enough to have heard every voter that it can reach. */
    boolean hasListened(long now) {
        return pauses.hasRunSince(now - timeoutNanos);
    }

    /** Returns true if no accept quorum has followed for too long, while this node was running. This node always follows. */
    boolean isQuorumLost(long now) {
        long set = members.bit(members.self());
        for (int i = 0; i < followedAt.length; i++) {
            set |= followedAt[i] > now - timeoutNanos ? 1L << i : 0;
        }
        return hasListened(now) && !members.quorums().isAcceptQuorum(set);
    }
}
