package synod.multipaxos;

import java.util.Arrays;
import java.util.List;
import synod.kernel.NodeId;

/** Tracks the signs that voters follow a leader. Unlike an answered round of heartbeats, such a sign says nothing about a lease. */
final class Following {
    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final PauseDetector pauses;

    /** Time at which each voter last showed that it follows this leader, by index. */
    private final long[] followedAt;

    /** The time from a heartbeat to the answer of each voter, by index; 0 before its first answer. */
    private final List<RecentPeak> roundTrips;

    /** The voters whose connections have broken since they last followed. */
    private long disconnected;

    Following(MembershipIndex members, PaxosSettings settings, long now) {
        this.members = members;
        this.settings = settings;
        this.pauses = new PauseDetector(settings.electionTimeoutNanos(), now);
        this.followedAt = new long[members.voters().size()];
        Arrays.fill(followedAt, now);
        this.roundTrips = members.voters().stream()
                .map(voter -> new RecentPeak(settings, now))
                .toList();
    }

    void onFollowed(long now, NodeId voter) {
        followedAt[members.indexOf(voter)] = now;
        disconnected &= ~members.bit(voter);
    }

    void onRoundTrip(long now, NodeId voter, long nanos) {
        roundTrips.get(members.indexOf(voter)).add(now, nanos);
    }

    long roundTripNanos(NodeId voter) {
        return roundTrips.get(members.indexOf(voter)).nanos();
    }

    /** Returns the round trip in which an accept quorum answers. Jitter delays an answer by at most as much. */
    long quorumRoundTripNanos() {
        long shortest = Long.MAX_VALUE;
        for (int i = 0; i < roundTrips.size(); i++) {
            long nanos = roundTrips.get(i).nanos();
            long set = members.bit(members.self());
            for (int j = 0; j < roundTrips.size(); j++) {
                long other = roundTrips.get(j).nanos();
                set |= other > 0 && other <= nanos ? 1L << j : 0;
            }
            shortest = members.quorums().isAcceptQuorum(set) ? Math.min(shortest, nanos) : shortest;
        }
        return shortest == Long.MAX_VALUE ? 0 : shortest;
    }

    void onLinkDown(NodeId voter) {
        disconnected |= members.bit(voter);
    }

    /** Notes that this node runs. */
    void onTick(long now) {
        pauses.onTick(now);
    }

    /** Returns true if this node has run long enough to have heard every voter that it can reach. */
    boolean hasListened(long now) {
        return pauses.hasRunSince(now - settings.quorumTimeoutNanos());
    }

    /** Returns true if no accept quorum has followed for too long, while this node was running. This node always follows. */
    boolean isQuorumLost(long now) {
        return hasListened(now) && !hasQuorum(now, settings.longestSilenceNanos(), settings.quorumTimeoutNanos());
    }

    /** Returns true if an accept quorum has followed within an election timeout. */
    boolean hearsQuorum(long now) {
        return hasQuorum(now, settings.electionTimeoutNanos(), settings.electionTimeoutNanos());
    }

    private boolean hasQuorum(long now, long connectedNanos, long disconnectedNanos) {
        long set = members.bit(members.self());
        for (int i = 0; i < followedAt.length; i++) {
            long allowedNanos = (disconnected & 1L << i) == 0 ? connectedNanos : disconnectedNanos;
            set |= now - followedAt[i] < allowedNanos ? 1L << i : 0;
        }
        return members.quorums().isAcceptQuorum(set);
    }
}
