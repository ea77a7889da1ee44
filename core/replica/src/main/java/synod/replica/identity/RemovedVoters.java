package synod.replica.identity;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import synod.kernel.NodeId;
import synod.replica.identity.links.LinkTable;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.PeerHello;

/**
 * The voters of the file that commands have removed. Their addresses may have other owners by now, so they matter only while this server
 * works without a quorum of its file. Of two sides that serve under one member list, at least one is in that position.
 */
final class RemovedVoters {
    /** The other side gets the time to stop or yield by its own rules. */
    private static final long GRACE_NANOS = 2 * ForeignClusters.GRACE_NANOS;

    /** A removed machine may never answer again, so its last answer must not stop this server for good. */
    private static final long SILENCE_NANOS = 10_000_000_000L;

    private record Seen(long ensembleId, long firstAt, long lastAt) {
        boolean isLasting() {
            return lastAt - firstAt >= GRACE_NANOS;
        }
    }

    private final NodeId self;
    private final ServerList file;
    private final SortedMap<NodeId, Seen> serving = new TreeMap<>();

    RemovedVoters(NodeId self, ServerList file) {
        this.self = self;
        this.file = file;
    }

    /** Returns those that serve another ensemble under the member list of this server. */
    List<NodeId> foreign() {
        return serving.entrySet().stream()
                .filter(entry -> entry.getValue().isLasting())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns true if this server must ask them. */
    boolean areRelevant(long now, PaxosReplica node, LinkTable links) {
        List<NodeId> diverged = node.divergedPeers();
        return (node.hasWorkingLeader(now) || !serving.isEmpty())
                && !file.voters().isEmpty()
                && !file.membership()
                        .isQuorum(voter -> node.membership().indexOf(voter) >= 0
                                && (voter.equals(self) || links.isConnected(voter))
                                && !diverged.contains(voter));
    }

    void onAnswer(long now, NodeId dialled, PeerHello said, PaxosReplica node) {
        Seen last = serving.remove(dialled);
        Seen known = last != null && last.ensembleId == said.ensembleId() && now - last.lastAt < SILENCE_NANOS
                ? last
                : new Seen(said.ensembleId(), now, now);
        int served = said.standing().servedList();
        // If both sides have stopped, neither may take that for the end of the conflict.
        boolean counts = served == 0 ? known.isLasting() : isThisList(served, said.from(), node);
        if (counts && said.from().equals(dialled) && said.ensembleId() != node.ensembleId()) {
            serving.put(dialled, new Seen(known.ensembleId, known.firstAt, now));
        }
    }

    /** Returns true if a peer has sent the checksum of the member list of this server. */
    boolean isThisList(int servedList, NodeId sender, PaxosReplica node) {
        return servedList == checksum(withOwnAddress(node), sender);
    }

    /** Forgets old answers, and those of servers that are not asked any more. */
    void retain(long now, List<NodeId> asked) {
        serving.keySet().retainAll(asked);
        serving.values().removeIf(seen -> now - seen.lastAt >= SILENCE_NANOS);
    }

    /** Returns the checksum of the member list of this server. */
    int ownChecksum() {
        return checksum(file.servers(), self);
    }

    private List<ServerLine> withOwnAddress(PaxosReplica node) {
        ServerLine member = node.lineOf(self);
        return file.servers().stream()
                .map(line -> member != null
                                && line.id().equals(self)
                                && ServerLine.isEverywhere(line.peerAddress().host())
                        ? member
                        : line)
                .toList();
    }

    /** The own line of the sender can be a wildcard, so it is left out. */
    private static int checksum(List<ServerLine> lines, NodeId sender) {
        return lines.stream()
                                .filter(line -> !line.id().equals(sender))
                                .map(line -> line.id().value() + "=" + line.peerAddress())
                                .toList()
                                .hashCode()
                        * 2
                + 1;
    }
}
