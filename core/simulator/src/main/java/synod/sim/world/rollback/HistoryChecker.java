package synod.sim.world.rollback;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import synod.kernel.NodeId;
import synod.replica.Node;
import synod.replica.Status;
import synod.service.zookeeper.tree.CanonicalTree;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.World;
import synod.zab.Zxid;

/** Judges the servers after a rollback by the writes in their trees. It uses neither their lineages nor their own verdicts. */
final class HistoryChecker {
    private static final long SECOND = 1_000_000_000L;

    /** A pause and a blocked path can each delay the news of a working quorum. */
    private static final long OLDEST_NEWS_NANOS = 25 * SECOND;

    private final World world;
    private final long staleNanos;
    private final List<Write> sent = new ArrayList<>();
    private final List<WatchedServer> servers = new ArrayList<>();

    /** The acknowledged writes that must survive. */
    private final List<Write> kept = new ArrayList<>();

    /** For each pair of servers, the time since which they serve different histories. */
    private final Map<List<NodeId>, Long> forkedSince = new HashMap<>();

    private long restoredAt = Long.MAX_VALUE;

    /** The highest epoch of ZAB on the disk of a voter after the last restore. */
    private long restoredEpoch;

    /** @param staleNanos the time for which a server may serve reads after it has lost its quorum */
    HistoryChecker(World world, long staleNanos) {
        this.world = world;
        this.staleNanos = staleNanos;
        WriteHistory empty = new WriteHistory();
        world.nodes().forEach(server -> servers.add(new WatchedServer(server, empty, sent)));
    }

    WatchedServer of(SimServer server) {
        return servers.get(server.id.value() - 1);
    }

    private List<WatchedServer> voters() {
        return servers.subList(0, world.membership().voters().size());
    }

    void onRestored(SimServer server, DiskFacts disk) {
        of(server).onDisk(disk);
        restoredAt = world.now();
        kept.clear();
        restoredEpoch = voters().stream()
                .mapToLong(voter -> voter.disk.acceptedRound)
                .max()
                .orElse(0);
    }

    // ---- writes

    Write newWrite(SimServer to) {
        Write write = new Write(sent.size(), world.now());
        sent.add(write);
        of(to).received.add(write);
        return write;
    }

    /** Returns true if the leader of a server has begun its election after the last restore. */
    boolean hasNewLeader(SimServer server) {
        Status status = server.status();
        NodeId leader = status == null ? null : status.leader();
        return leader != null && servers.get(leader.value() - 1).campaignedAt > restoredAt;
    }

    void onAcknowledged(Write write, boolean isByNewLeader) {
        write.closedAt = Math.min(write.closedAt, world.now());
        if (isByNewLeader && write.sentAt > restoredAt) {
            kept.add(write);
        }
    }

    // ---- servers

    void onState(SimServer server, Node node) {
        WatchedServer watched = of(server);
        watched.onState(node, world.now());
        if (node.status().serving() && hasNewLeader(server)) {
            watched.joinedAt = world.now();
            watched.joinedLeader = node.status().leader();
        }
        if (world.now() > restoredAt) {
            servers.stream().filter(other -> other != watched).forEach(other -> compare(watched, other));
        }
    }

    /** Only a server that has been serving since before the restore or the win of an abandoned epoch, or under a leader from before the restore, has time to notice it. */
    private void compare(WatchedServer one, WatchedServer other) {
        List<NodeId> pair = List.of(one.server.id, other.server.id);
        if (one.history.agreesWith(other.history)
                || !one.server.isServing()
                || !other.server.isServing()
                || !world.network().connects(one.server.id, other.server.id)) {
            forkedSince.remove(pair);
            return;
        }
        long since = forkedSince.computeIfAbsent(pair, first -> world.now());
        if ((hasJoined(one) && hasJoined(other)) || world.now() - since > staleNanos) {
            throw new ViolationException("fork: " + one.server + " serves " + one.history + ", and " + other.server
                    + " serves " + other.history);
        }
    }

    private boolean hasJoined(WatchedServer watched) {
        return watched.notServingAt > Math.max(restoredAt, watched.outrankedAt) && hasNewLeader(watched.server);
    }

    /**
     * ZAB stores no commits, and ZooKeeper's election prefers the higher epoch. So an abandoned epoch can win against a write, unless a
     * quorum still has that write in its trees.
     */
    void onEstablished(SimServer leader) {
        boolean isLate = of(leader).servedAt <= restoredAt;
        for (WatchedServer other : servers) {
            if ((isLate || missesEndOfItsLeader(other.server))
                    && other.server != leader
                    && other.server.isServing()
                    && other.disk.acceptedRound <= restoredEpoch) {
                other.outrankedAt = world.now();
            }
        }
        Tree tree = Objects.requireNonNull(leader.node()).tree();
        if (kept.removeIf(write -> Zxid.epoch(write.zxid) <= restoredEpoch
                && !tree.find(write.path, new Znode())
                && !isAppliedByQuorum(write))) {
            world.count("rollback with an abandoned epoch that wins the election");
        }
    }

    /**
     * Votes tell a leader that its followers have left, and its learners that it has gone. If the network withholds them, a server that
     * keeps running can only notice by its timeout.
     */
    private boolean missesEndOfItsLeader(SimServer server) {
        Status status = server.status();
        NodeId id = status == null ? null : status.leader();
        if (id == null) {
            return false;
        }
        WatchedServer leader = servers.get(id.value() - 1);
        if (!leader.server.isLeading()) {
            return world.network().withholdsVotes(id, server.id, leader.ledAt);
        }
        return 2 * voters().stream().filter(voter -> seemsToFollow(voter, id)).count() > voters().size();
    }

    private boolean seemsToFollow(WatchedServer voter, NodeId leader) {
        return leader.equals(voter.joinedLeader)
                && (voter.server.isServing()
                        || !voter.server.isUp()
                        || world.network().withholdsVotes(voter.server.id, leader, voter.joinedAt));
    }

    private boolean isAppliedByQuorum(Write write) {
        return 2
                        * voters().stream()
                                .filter(voter -> voter.history.contains(write))
                                .count()
                > voters().size();
    }

    void onQuarantined(SimServer server) {
        if (!hasQuorumWithout(server)) {
            throw new ViolationException(server + " quarantines its data, but the others have no working quorum");
        }
        of(server).onEmptyDisk();
    }

    /** Returns true if the other voters have a quorum with one history, and one of it has lately been the leader. */
    boolean hasQuorumWithout(SimServer server) {
        return sides(voter -> voter.server != server).stream()
                .flatMap(List::stream)
                .anyMatch(voter -> world.now() - voter.ledAt < OLDEST_NEWS_NANOS);
    }

    /** Returns true if some quorum of voters has one history and its promises. Voters in doubt count if all voters can end the doubt together. */
    boolean isQuorumPossible() {
        return !sides(voter -> !voter.isInDoubt).isEmpty()
                || sides(voter -> true).stream().anyMatch(side -> side.size() == voters().size());
    }

    /** Returns the majorities of voters with intact promises in which no two contradict each other. */
    private List<List<WatchedServer>> sides(Predicate<WatchedServer> counts) {
        List<List<WatchedServer>> sides = new ArrayList<>(List.of(List.of()));
        for (WatchedServer voter : voters()) {
            if (voter.disk.hasPromises && !voter.isOutdated && counts.test(voter)) {
                sides.addAll(sides.stream()
                        .filter(side -> side.stream().allMatch(other -> agree(voter, other)))
                        .map(side ->
                                Stream.concat(side.stream(), Stream.of(voter)).toList())
                        .toList());
            }
        }
        sides.removeIf(side -> 2 * side.size() <= voters().size());
        return sides;
    }

    private static boolean agree(WatchedServer one, WatchedServer other) {
        return one.history.agreesWith(other.history) && !one.disk.contradicts(other.disk);
    }

    // ---- the end

    /** Checks the trees when all servers serve, and have applied the same position. */
    void checkEnd() {
        WriteHistory end = servers.get(0).history;
        Set<Long> digests = new TreeSet<>();
        for (WatchedServer watched : servers) {
            Node node = Objects.requireNonNull(watched.server.node());
            digests.add(CanonicalTree.of(node.tree(), 0).digest());
            if (watched.history != end || digests.size() > 1) {
                throw new ViolationException("fork: in the end " + watched.server + " has another tree than server 1");
            }
        }
        for (Write write : kept) {
            if (!end.contains(write)) {
                throw new ViolationException(
                        write + " is lost, although a new leader has acknowledged it after the last restore");
            }
        }
        Set<Write> newer = new HashSet<>(kept);
        Write previous = null;
        for (Write write : end.writes()) {
            if (previous != null && write.closedAt <= restoredAt) {
                throw new ViolationException(
                        "the abandoned " + write + " is applied after " + previous + ", which followed the restore");
            }
            previous = newer.contains(write) ? write : previous;
        }
        world.count("one tree after a rollback");
    }
}
