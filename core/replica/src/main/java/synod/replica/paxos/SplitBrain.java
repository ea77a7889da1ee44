package synod.replica.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.multipaxos.LogMatching;
import synod.replica.log.PeerPort;
import synod.replica.members.MemberChanges;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.replica.wire.peer.PeerMessage;

/**
 * Lets at most one side serve if a disk rollback across a membership change has left two quorums. The side that lacks a change stops. If both
 * lack one, a side continues only as a quorum of their common member list, because that list has no second one.
 *
 * <p>Only voters count, and servers that have each other in their files. Any other peer may belong to a copy of the ensemble.
 *
 * <p>A member that stops keeps its vote, so its leader would go on acknowledging writes. It therefore reports the other side to the members
 * that cannot reach it. They judge a report as they would judge the contact, and do not pass it on, so a stop ends with the last contact.
 */
final class SplitBrain {
    /** Evidence outlasts the divergence by this time, so that an election on either side does not let the clients back in. */
    private static final long EVIDENCE_NANOS = 5_000_000_000L;

    private static final long REPORT_NANOS = EVIDENCE_NANOS / 5;

    private record Seen(LogMatching.OtherQuorum quorum, long until) {}

    private final NodeId self;
    private final PaxosLog log;
    private final MemberChanges members;
    private final Set<NodeId> linked;
    private final PeerPort peers;
    private final SortedMap<NodeId, Seen> seen = new TreeMap<>();
    private long stoppedUntil = Long.MIN_VALUE;

    /** {@link Long#MAX_VALUE} while no contact of its own stops this server. */
    private long nextReportAt = Long.MAX_VALUE;

    /** The time of a report that {@link #review} has not seen yet. */
    private long reviewAt = Long.MAX_VALUE;

    /** @param linked a view of the linked peers */
    SplitBrain(NodeId self, PaxosLog log, MemberChanges members, Set<NodeId> linked, PeerPort peers) {
        this.linked = linked;
        this.peers = peers;
        this.self = self;
        this.log = log;
        this.members = members;
    }

    /** Returns true if this server must serve no clients. */
    boolean review(long now) {
        LogMatching matching = log.matching();
        for (LogMatching.OtherQuorum other : matching.otherQuorums(now)) {
            if (counts(other)) {
                seen.put(other.voter(), new Seen(other, now + EVIDENCE_NANOS));
            }
        }
        List<LogMatching.OtherQuorum> stronger = new ArrayList<>();
        for (Map.Entry<NodeId, Seen> entry : seen.entrySet()) {
            LogMatching.OtherQuorum other = entry.getValue().quorum;
            boolean hasOtherMembers = other.hasOwnChange() || other.lacksChange();
            // Also if that side has lost its quorum. Otherwise clients would alternate between the two histories.
            if (hasOtherMembers && matching.isDiverged(now, other.voter())) {
                entry.setValue(new Seen(other, now + EVIDENCE_NANOS));
                if (other.hasOwnChange() && !(other.lacksChange() && isQuorumOfCommonList(now, other.voter()))) {
                    stoppedUntil = now + EVIDENCE_NANOS;
                    stronger.add(other);
                }
            }
        }
        seen.values().removeIf(each -> each.until <= now);
        reviewAt = Long.MAX_VALUE;
        if (stronger.isEmpty()) {
            nextReportAt = Long.MAX_VALUE;
        } else if (nextReportAt == Long.MAX_VALUE || now >= nextReportAt) {
            nextReportAt = now + REPORT_NANOS;
            stronger.forEach(this::report);
        }
        return isStopped(now);
    }

    private void report(LogMatching.OtherQuorum other) {
        PeerMessage report = new PeerMessage.Overtaken(
                other.voter(), members.newestVersion(), other.lacksChange(), haveCommonList(other.voter()));
        linked.forEach(peer -> {
            if (log.matching().isMatched(peer)) {
                peers.send(peer, report);
            }
        });
    }

    /** Another server has stopped for a voter of the other side. */
    void onReport(long now, NodeId from, PeerMessage.Overtaken report) {
        NodeId voter = report.voter();
        // With a link of its own, this server knows better. The sender may have reached a copy of that voter.
        if (voter.equals(self) || linked.contains(voter) || !comparesAlike(from, report)) {
            return;
        }
        boolean hasSameList = listAlike(from, voter);
        if (hasSameList || (log.membership().indexOf(voter) >= 0 && !listsElsewhere(from, voter))) {
            seen.put(
                    voter,
                    new Seen(new LogMatching.OtherQuorum(voter, true, report.lacksChange()), now + EVIDENCE_NANOS));
            // The sender may reach too few servers to see that this side is the quorum.
            if (!(report.lacksChange() && report.hasCommonList() && hasSameList && isQuorumOfOwnList(now))) {
                stoppedUntil = now + EVIDENCE_NANOS;
            }
            reviewAt = Math.min(reviewAt, now);
        }
    }

    /** Returns true for a member with this history and these members. One that is behind takes a common change for one of the other side. */
    private boolean comparesAlike(NodeId sender, PeerMessage.Overtaken report) {
        return members.servers().find(sender) != null
                && log.matching().isMatched(sender)
                && report.membersVersion() == members.newestVersion();
    }

    /** Returns true if the file of a member says about a voter what the own one says. So one wrong file stops only its server. */
    private boolean listAlike(NodeId member, NodeId voter) {
        ServerList own = members.listedBy(self);
        ServerList theirs = members.listedBy(member);
        return own != null
                && theirs != null
                && own.voters().equals(theirs.voters())
                && isSameAddress(own.find(voter), theirs.find(voter));
    }

    /** Returns true if the file of a member leads it to a voter at an address that the members do not have. */
    private boolean listsElsewhere(NodeId member, NodeId voter) {
        ServerList theirs = members.listedBy(member);
        ServerLine named = theirs == null ? null : theirs.find(voter);
        return named != null && !isSameAddress(named, members.servers().find(voter));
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
        long due = Math.min(nextReportAt, reviewAt);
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
        return haveCommonList(peer) && isQuorumOfOwnList(now);
    }

    private boolean isQuorumOfOwnList(long now) {
        ServerList own = members.listedBy(self);
        return own != null && own.membership().isQuorum(server -> isOnThisSide(now, server));
    }

    private boolean isOnThisSide(long now, NodeId server) {
        return log.membership().indexOf(server) >= 0
                && members.listedBy(server) != null
                && !seen.containsKey(server)
                && !log.matching().isDiverged(now, server);
    }
}
