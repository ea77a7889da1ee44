package synod.replica.paxos;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.multipaxos.LogMatching;
import synod.replica.members.MemberChanges;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;

/**
 * Lets at most one side serve if a disk rollback across a membership change has left two quorums. The side that lacks a change stops. If both
 * lack one, a side continues only as a quorum of their common member list, because that list has no second one.
 *
 * <p>Only voters count, and servers that have each other in their files. Any other peer may belong to a copy of the ensemble.
 */
final class SplitBrain {
    /** Evidence outlasts the divergence by this time, so that an election on either side does not let the clients back in. */
    private static final long EVIDENCE_NANOS = 5_000_000_000L;

    private record Seen(LogMatching.OtherQuorum quorum, long until) {}

    private final NodeId self;
    private final PaxosLog log;
    private final MemberChanges members;
    private final SortedMap<NodeId, Seen> seen = new TreeMap<>();
    private long stoppedUntil = Long.MIN_VALUE;

    SplitBrain(NodeId self, PaxosLog log, MemberChanges members) {
        this.self = self;
        this.log = log;
        this.members = members;
    }

    /** Returns true if this server must serve no clients. */
    boolean review(long now) {
        LogMatching matching = log.core().matching();
        for (LogMatching.OtherQuorum other : matching.otherQuorums(now)) {
            if (counts(other)) {
                seen.put(other.voter(), new Seen(other, now + EVIDENCE_NANOS));
            }
        }
        for (Map.Entry<NodeId, Seen> entry : seen.entrySet()) {
            LogMatching.OtherQuorum other = entry.getValue().quorum;
            boolean hasOtherMembers = other.hasOwnChange() || other.lacksChange();
            // Also if that side has lost its quorum. Otherwise clients would alternate between the two histories.
            if (hasOtherMembers && matching.isDiverged(now, other.voter())) {
                entry.setValue(new Seen(other, now + EVIDENCE_NANOS));
                if (other.hasOwnChange() && !(other.lacksChange() && isQuorumOfCommonList(now, other.voter()))) {
                    stoppedUntil = now + EVIDENCE_NANOS;
                }
            }
        }
        seen.values().removeIf(each -> each.until <= now);
        return isStopped(now);
    }

    boolean isStopped(long now) {
        return now < stoppedUntil;
    }

    /** Returns the known voters of the other side, whichever side serves. */
    Set<NodeId> otherSide() {
        return seen.keySet();
    }

    boolean mayStopOtherSide() {
        return seen.values().stream().anyMatch(each -> each.quorum.lacksChange());
    }

    /** Returns when {@link #review} is due at the latest. */
    long deadline() {
        long due = Long.MAX_VALUE;
        for (Seen each : seen.values()) {
            due = Math.min(due, each.until);
        }
        return due;
    }

    /** A non-member with another list and a missed change is a stale server, which must not stop the present members. */
    private boolean counts(LogMatching.OtherQuorum other) {
        NodeId peer = other.voter();
        return log.membership().indexOf(peer) >= 0
                || (other.lacksChange() ? haveCommonList(peer) : listEachOther(peer));
    }

    private boolean listEachOther(NodeId peer) {
        ServerList own = members.listedBy(self);
        ServerList theirs = members.listedBy(peer);
        return own != null
                && theirs != null
                && isSameAddress(own.find(self), theirs.find(self))
                && isSameAddress(own.find(peer), theirs.find(peer));
    }

    private static boolean isSameAddress(@Nullable ServerLine one, @Nullable ServerLine other) {
        return one != null && other != null && one.peerAddress().equals(other.peerAddress());
    }

    private boolean haveCommonList(NodeId peer) {
        ServerList own = members.listedBy(self);
        ServerList theirs = members.listedBy(peer);
        return own != null
                && theirs != null
                && listEachOther(peer)
                && own.voters().equals(theirs.voters());
    }

    /** An absent server can be a member of both sides, so only connected ones count. */
    private boolean isQuorumOfCommonList(long now, NodeId peer) {
        ServerList own = members.listedBy(self);
        return own != null && haveCommonList(peer) && own.membership().isQuorum(server -> isOnThisSide(now, server));
    }

    private boolean isOnThisSide(long now, NodeId server) {
        return log.membership().indexOf(server) >= 0
                && members.listedBy(server) != null
                && !seen.containsKey(server)
                && !log.core().matching().isDiverged(now, server);
    }
}
