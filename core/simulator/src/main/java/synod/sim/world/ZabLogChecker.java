package synod.sim.world;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.Node;
import synod.replica.NodeStorage;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.wire.quorum.ServerProtocol;
import synod.replica.wire.quorum.ZabRecordCodec;
import synod.service.zookeeper.tree.CanonicalTree;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.zab.Record;
import synod.zab.Transaction;
import synod.zab.Zxid;

/**
 * Checks the disks, states and replies of all servers while they use ZAB. It shares no code with
 * the decisions of the servers. A transaction still counts as stored when its disk is lost later.
 */
final class ZabLogChecker {
    /** A digest of the content visits the whole tree, so large trees have one only after some transactions. */
    private static final int ZNODES_PER_STEP = 32;

    /** State of the checks for one server. */
    private static final class Watched {
        /** The records without an fsync, and the position of the first one. */
        final ArrayDeque<JournalRecord> pending = new ArrayDeque<>();

        long firstPending;

        @Nullable
        SimDisk disk;

        /** Last transaction with which this incarnation has served clients. */
        long applied;

        /** A server that is told of the switch applies its last transactions past its core. The operator compares that state. */
        boolean hasLeft;
    }

    private record State(long znodes, long sessions) {}

    private final World world;
    private final Map<NodeId, Watched> servers = new TreeMap<>();

    /** The servers that have had each transaction on their disks. */
    private final Map<Long, Set<NodeId>> disks = new HashMap<>();

    /** The stored changes of the members. Some of them are never committed. */
    private final TreeMap<Long, Membership> changes = new TreeMap<>();

    private final Set<Long> replied = new TreeSet<>();

    /** The state after a transaction, from the first server that has had it. */
    private final Map<Long, State> states = new HashMap<>();

    /** The members with which ZAB has begun: at the zxid 0, and at each switch that the other protocol has committed. */
    private final TreeMap<Long, Membership> beginnings = new TreeMap<>();

    ZabLogChecker(World world) {
        this.world = world;
    }

    void onLeft(SimServer server, ProtocolSwitch change) {
        watched(server).hasLeft = true;
        if (change.to() == ServerProtocol.ZAB) {
            beginnings.put(change.zxid(), change.members().membership());
        }
    }

    private Watched watched(SimServer server) {
        return servers.computeIfAbsent(server.id, id -> new Watched());
    }

    // ---- records

    void onStarted(SimServer server, NodeStorage opened) {
        beginnings.putIfAbsent(0L, world.membership());
        Watched watched = watched(server);
        long last = opened.journal().lastPosition();
        // Records without an fsync may have survived. A replacement has copied them to other positions.
        boolean isCopy = watched.disk != server.disk() && !opened.opened().isBlank();
        onForced(server, isCopy ? Long.MAX_VALUE : last);
        watched.pending.clear();
        watched.firstPending = last + 1;
        watched.disk = server.disk();
        watched.applied = 0;
        watched.hasLeft = false;
    }

    void onPersist(SimServer server, JournalRecord entry) {
        watched(server).pending.addLast(entry);
    }

    void onForced(SimServer server, long position) {
        Watched watched = watched(server);
        while (watched.firstPending <= position && !watched.pending.isEmpty()) {
            watched.firstPending++;
            for (Transaction stored : transactionsIn(watched.pending.removeFirst())) {
                disks.computeIfAbsent(stored.zxid(), zxid -> new TreeSet<>()).add(server.id);
                Membership members = stored.members();
                if (members != null) {
                    changes.put(stored.zxid(), members);
                }
            }
        }
    }

    private static List<Transaction> transactionsIn(JournalRecord entry) {
        try {
            return switch (entry.kind()) {
                case ZabRecordCodec.APPENDED -> List.of(((Record.Appended) decode(entry)).transaction());
                case ZabRecordCodec.REPLACED -> ((Record.Replaced) decode(entry)).transactions();
                default -> List.of();
            };
        } catch (MalformedBytesException e) {
            throw new ViolationException("a record of ZAB cannot be decoded: " + e.getMessage());
        }
    }

    private static Record decode(JournalRecord entry) throws MalformedBytesException {
        return ZabRecordCodec.decode(entry.kind(), entry.slot(), entry.body());
    }

    // ---- replies

    /** Checks that a majority of the disks has had the last applied transaction when a server replies to a client. */
    void onReply(SimServer server, Node node) {
        long zxid = node.appliedSlot();
        if (zxid < 0 || beginnings.containsKey(zxid) || !replied.add(zxid)) {
            return;
        }
        world.judge(Check.ZAB_MAJORITY);
        Map.Entry<Long, Membership> beginning = Objects.requireNonNull(beginnings.floorEntry(zxid));
        Membership members = beginning.getValue();
        for (Map.Entry<Long, Membership> change :
                changes.subMap(beginning.getKey(), zxid).entrySet()) {
            if (hasMajority(change.getKey(), members) && hasMajority(change.getKey(), change.getValue())) {
                members = change.getValue();
            }
        }
        if (!hasMajority(zxid, members) || !hasMajority(zxid, changes.getOrDefault(zxid, members))) {
            throw new ViolationException(server + " replies to a client after " + Zxid.text(zxid)
                    + ", which is only on the disks of " + disks.getOrDefault(zxid, Set.of()));
        }
    }

    private boolean hasMajority(long zxid, Membership members) {
        Set<NodeId> holders = disks.getOrDefault(zxid, Set.of());
        long votes = members.voters().stream()
                .filter(voter -> holders.contains(voter.id()))
                .count();
        return 2 * votes > members.voters().size();
    }

    // ---- states

    /** Checks that the zxid of a serving server never decreases, and the state after it. */
    void onTurn(SimServer server, Node node) {
        Watched watched = watched(server);
        long zxid = node.appliedSlot();

        // A new leader may send an older state, followed by the transactions that it has not applied yet.
        if (zxid == watched.applied || watched.hasLeft || !node.status().serving()) {
            return;
        }
        if (zxid < watched.applied) {
            throw new ViolationException(
                    server + " goes back from " + Zxid.text(watched.applied) + " to " + Zxid.text(zxid));
        }
        watched.applied = zxid;
        world.mix(server.id.value(), zxid);
        checkEphemerals(server, node);
        if (zxid % (1 + node.tree().nodeCount() / ZNODES_PER_STEP) == 0) {
            checkState(server, node, zxid);
        }
    }

    private void checkState(SimServer server, Node node, long zxid) {
        // Servers with ZAB reach equal znodes with different running digests.
        State state = new State(
                CanonicalTree.of(node.tree(), 0).digest(),
                Arrays.hashCode(Arrays.stream(node.sessions().ids()).sorted().toArray()));
        State first = states.putIfAbsent(zxid, state);
        if (first != null) {
            world.judge(Check.ZAB_SAME_STATE);
            if (!first.equals(state)) {
                throw new ViolationException(
                        "after " + Zxid.text(zxid) + " " + server + " has " + state + ", and others have " + first);
            }
        }
    }

    private void checkEphemerals(SimServer server, Node node) {
        for (long owner : node.tree().ephemeralOwners()) {
            world.judge(Check.ZAB_EPHEMERAL_OWNER);
            if (!node.sessions().contains(owner)) {
                throw new ViolationException(server + " has an ephemeral znode of session " + Long.toHexString(owner)
                        + ", which does not exist after " + Zxid.text(node.appliedSlot()));
            }
        }
    }
}
