package synod.replica.identity;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import synod.kernel.NodeId;
import synod.replica.identity.links.LinkTable;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.PeerMessage;

/**
 * The foreign voters that only other members reach. A member that stops for them keeps its vote, so its leader would go on acknowledging
 * writes. Reports stop only a side that is no quorum of its own file, and of two sides under one member list at least one is in that position.
 */
final class ReportedVoters {
    private static final long REPORT_NANOS = QuorumLoss.FRESH_NANOS / 5;

    private final NodeId self;
    private final ServerList file;
    private final SortedMap<NodeId, Long> heardAt = new TreeMap<>();
    private List<NodeId> foreign = List.of();
    private long sentAt = Long.MIN_VALUE / 2;

    ReportedVoters(NodeId self, ServerList file) {
        this.self = self;
        this.file = file;
    }

    /** Returns those that stop this server, as of the last review. */
    List<NodeId> foreign() {
        return foreign;
    }

    /** A member whose file differs may have reached another cluster by mistake, so it stops only itself. */
    void onReport(long now, NodeId from, NodeId voter, PaxosReplica node) {
        ServerList theirs = node.members().listedBy(from);
        ServerLine named = theirs == null || !theirs.voters().equals(file.voters()) ? null : theirs.find(voter);
        ServerLine own = file.find(voter);
        boolean isSame = named != null && own != null && named.peerAddress().equals(own.peerAddress());
        if (isSame && !voter.equals(self) && node.lineOf(from) != null) {
            heardAt.put(voter, now);
        }
    }

    void review(long now, PaxosReplica node, LinkTable links) {
        // The sender may have reached a copy of a voter that works with this server.
        heardAt.entrySet()
                .removeIf(report ->
                        now - report.getValue() >= QuorumLoss.FRESH_NANOS || links.isConnected(report.getKey()));
        boolean isStopped = !heardAt.isEmpty()
                && !file.membership()
                        .isQuorum(voter -> node.membership().indexOf(voter) >= 0 && !heardAt.containsKey(voter));
        foreign = isStopped ? List.copyOf(heardAt.keySet()) : List.of();
    }

    /** Tells the peers of the voters for which this server has stopped. They must be its own contacts, or a stop would never end. */
    void send(long now, List<PeerMessage.ForeignVoter> reached, LinkTable links) {
        if (!reached.isEmpty() && now - sentAt >= REPORT_NANOS) {
            sentAt = now;
            links.forEachLinked((peer, levels) -> reached.forEach(report -> links.sendNow(peer, report)));
        }
    }
}
