package synod.sim.world;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.kernel.Bytes;
import synod.kernel.LongMap;
import synod.kernel.NodeId;
import synod.multipaxos.Message;
import synod.replica.NodeStorage;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.peer.RecordCodec;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;

/**
 * Checks the records, messages, states and replies of all nodes with one log of Multi-Paxos. It shares no code with the decisions of the nodes. Each rule is
 * checked at the event that could break it.
 */
public final class WorldChecker {
    private static final int TURNS_PER_SESSION_CHECK = 64;

    /** Durable records of one disk, derived from the persisted records and the fsyncs. */
    private static final class Durable {
        private final ArrayDeque<JournalRecord> pending = new ArrayDeque<>();
        private final LongMap<JournalRecord> accepted = new LongMap<>();
        private long firstPending;
        private long writtenUpTo;
        private long promisedRound;
        private int promisedNode;
        private long persistedRound;
        private int persistedNode;
        private long snapshotSlot;

        void take(JournalRecord entry) {
            if (entry.kind() == RecordCodec.ACCEPTED) {
                accepted.put(entry.slot(), entry);
                promise(entry);
            } else if (entry.kind() == RecordCodec.PROMISED) {
                promise(entry);
            }
        }

        private void promise(JournalRecord entry) {
            if (isAbove(entry.round(), entry.node(), promisedRound, promisedNode)) {
                promisedRound = entry.round();
                promisedNode = entry.node();
            }
        }
    }

    /** State of the checks for one node. */
    private static final class Watched {
        long journalSlot;

        /** The last time at which the kernel may have lost writes. */
        private long newBootAt = -1;

        private final PromiseLedger promises;
        private Durable disk = new Durable();

        /** The disk that has begun the newest generation; null in the first one. */
        private @Nullable SimDisk newestDisk;

        /** True while the node runs on a disk that has returned after another one had replaced it. */
        private boolean isReplaced;

        /** Last applied slot in this incarnation. */
        private long applied;

        /** The slot of the newest snapshot that this node has fetched from another one, or 0. */
        private long fetched;

        private @Nullable ResourceChecker resources;

        Watched(NodeId node) {
            promises = new PromiseLedger(node);
        }
    }

    private final World world;
    private final List<Watched> nodes = new ArrayList<>();

    /** Digest of the state after each slot, from the first node that applied it. */
    private final LongMap<Long> digests = new LongMap<>();

    /** Accepted value for each slot and ballot, from the first node that accepted it. */
    private final Map<String, Bytes> bodies = new HashMap<>();

    /** The time of the last proposal for each slot, before any node had applied it. */
    private final LongMap<Long> proposedAt = new LongMap<>();

    private final MajorityChecker majorities;
    private long turns;
    private long highestApplied;

    /** Time of the election of each current leader. */
    private final TreeMap<NodeId, Long> electedAt = new TreeMap<>();

    /** @param firstSlot the slot of the snapshot with which all nodes begin, or 0 */
    WorldChecker(World world, long firstSlot) {
        this.majorities = new MajorityChecker(world, firstSlot);
        this.world = world;
        world.nodes().forEach(node -> nodes.add(new Watched(node.id)));
    }

    // ---- records

    void onStarted(SimServer node, NodeStorage opened) {
        if (!node.mayLoseDisk() && !opened.damagedSnapshots().isEmpty()) {
            String findings = opened.damagedSnapshots().toString();
            world.workloads.forEach(workload -> workload.onDamagedSnapshots(node, findings));
        }
        // Records without an fsync may have survived. All records that the journal found are durable now.
        onForced(node, opened.journal().lastPosition());
        Durable disk = disk(node);
        disk.pending.clear();
        disk.firstPending = opened.journal().lastPosition() + 1;
        disk.writtenUpTo = 0;
        disk.persistedRound = disk.promisedRound;
        disk.persistedNode = disk.promisedNode;
        ledgerOf(node).onStarted();
        Watched watched = watched(node);
        PaxosReplica replica = node.replica();
        if (replica != null) {
            majorities.onStarted(replica.membership());
            watched.applied = Math.min(watched.applied, replica.status().appliedSlot());
            watched.resources = new ResourceChecker(replica, watched.journalSlot, world.workloads);
        }
    }

    void onEnded(SimServer node) {
        electedAt.remove(node.id);
    }

    /** A replaced disk cannot know the votes of its successor. Its own ones are void, so they count for no majority. */
    void onDiskExchanged(SimServer node, SimDisk other) {
        Watched watched = watched(node);
        watched.disk = new Durable();
        watched.isReplaced = !other.list().isEmpty() && watched.newestDisk != null && watched.newestDisk != other;
    }

    /** Checks that promised ballots only rise, and that a ballot has only one value per slot. */
    void onPersist(SimServer node, JournalRecord entry) {
        Durable disk = disk(node);
        disk.pending.addLast(entry);
        if (entry.kind() == RecordCodec.PROMISED) {
            if (isAbove(disk.persistedRound, disk.persistedNode, entry.round(), entry.node()) && !node.mayLoseDisk()) {
                throw new ViolationException(node + " promises ballot " + entry.round() + "." + entry.node() + " after "
                        + disk.persistedRound + "." + disk.persistedNode);
            }
            disk.persistedRound = entry.round();
            disk.persistedNode = entry.node();
        }
        if (entry.kind() == RecordCodec.ACCEPTED) {
            String key = entry.slot() + "@" + entry.round() + "." + entry.node();
            Bytes before = bodies.putIfAbsent(key, entry.body());
            if (before != null) {
                world.judge(Check.ONE_VALUE);
            } else if (entry.slot() > highestApplied) {
                proposedAt.put(entry.slot(), world.now());
            }
            if (before != null && !before.equals(entry.body())) {
                throw new ViolationException("two values in slot " + entry.slot() + " under ballot " + entry.round()
                        + "." + entry.node() + ", the second at " + node);
            }
        }
    }

    void onForced(SimServer node, long position) {
        Durable disk = disk(node);
        while (disk.firstPending <= position) {
            disk.firstPending++;
            JournalRecord entry = disk.pending.pollFirst();
            if (entry != null) {
                disk.take(entry);
                if (!watched(node).isReplaced) {
                    majorities.onDurable(node.id, entry);
                }
                long generation = ledgerOf(node).generation();
                ledgerOf(node).onDurable(entry);
                if (ledgerOf(node).generation() > generation) {
                    watched(node).newestDisk = node.disk();
                    watched(node).isReplaced = false;
                }
            }
        }
    }

    void onWritten(SimServer node, long position) {
        Durable disk = disk(node);
        long next = disk.firstPending;
        for (JournalRecord entry : disk.pending) {
            if (next > disk.writtenUpTo && next <= position && !watched(node).isReplaced) {
                majorities.onWritten(node.id, entry);
            }
            next++;
        }
        disk.writtenUpTo = position;
    }

    void onNewBoot(SimServer node) {
        watched(node).newBootAt = world.now();
    }

    /**
     * Forgets the slots that may be lost: each voter has lost its power since their proposal. No running server may have applied one. All
     * other slots keep their states, so a loss of any of them fails a later check.
     */
    void onAllInDoubt(long keptUpTo) {
        long allLostAt = world.membership().voters().stream()
                .mapToLong(voter -> nodes.get(voter.id().value() - 1).newBootAt)
                .min()
                .orElseThrow();
        Long firstAt = proposedAt.find(keptUpTo + 1);
        // The promises of a ballot that another one has overtaken can be old.
        if (highestApplied > keptUpTo && firstAt != null && firstAt <= allLostAt) {
            for (; highestApplied > keptUpTo; highestApplied--) {
                digests.remove(highestApplied);
                proposedAt.put(highestApplied, world.now());
            }
            majorities.onLost(keptUpTo);
            for (SimServer node : world.nodes()) {
                if (node.isUp() && watched(node).applied > keptUpTo) {
                    throw new ViolationException(node + " has applied slot " + watched(node).applied
                            + ", but the log goes on after slot " + keptUpTo);
                }
            }
        }
    }

    void onSnapshotSaved(SimServer node, long slot) {
        disk(node).snapshotSlot = Math.max(disk(node).snapshotSlot, slot);
        ledgerOf(node).onSnapshotSaved(slot);
    }

    void onFetched(SimServer node, long slot) {
        watched(node).fetched = Math.max(watched(node).fetched, slot);
    }

    // ---- messages

    /** Checks that promises and acknowledgements are durable before they are sent, and that they keep earlier promises. */
    void onSend(SimServer node, PeerMessage message) {
        if (!(message instanceof PeerMessage.Paxos paxos)) {
            return;
        }
        if (!watched(node).isReplaced) {
            ledgerOf(node).onSend(paxos.message());
        }
        Durable disk = disk(node);
        if (paxos.message() instanceof Message.Promise promise) {
            world.judge(Check.DURABLE_VOTE);
            if (isAbove(promise.ballot().round(), promise.ballot().node(), disk.promisedRound, disk.promisedNode)) {
                throw new ViolationException(node + " sends a promise for " + promise.ballot()
                        + ", but its highest durable promise is " + disk.promisedRound + "." + disk.promisedNode);
            }
        } else if (paxos.message() instanceof Message.Accepted accepted && !node.mayLoseDisk()) {
            world.judge(Check.DURABLE_VOTE);
            for (long slot = accepted.firstSlot(); slot <= accepted.lastSlot(); slot++) {
                JournalRecord entry = disk.accepted.find(slot);
                boolean isThere = entry != null
                        && !isAbove(accepted.ballot().round(), accepted.ballot().node(), entry.round(), entry.node());
                if (!isThere && slot > disk.snapshotSlot && slot > watched(node).fetched) {
                    throw new ViolationException(node + " acknowledges slot " + slot + " under " + accepted.ballot()
                            + " before it is durable");
                }
            }
        }
    }

    // ---- states and replies

    /** Checks that all nodes have the same state after the same slot, and that the applied slot never decreases. */
    void onTurn(SimServer node, PaxosReplica replica) {
        turns++;
        long slot = replica.appliedSlot();
        Watched watched = watched(node);
        Objects.requireNonNull(watched.resources).onTurn(node, replica, world.workloads.backlog(node));
        long before = watched.applied;
        if (slot < before) {
            throw new ViolationException(node + " goes back from applied slot " + before + " to " + slot);
        }
        if (slot > before) {
            watched.applied = slot;
            highestApplied = Math.max(highestApplied, slot);
            long digest = replica.stateDigest();
            Long first = digests.find(slot);
            if (first == null) {
                digests.put(slot, digest);
            } else if (first == digest) {
                world.judge(Check.SAME_STATE);
            } else {
                throw new ViolationException(
                        "after slot " + slot + " the state of " + node + " differs from that of others");
            }
            world.mix(node.id.value() * 31L + slot, digest);
        }
        if (turns % TURNS_PER_SESSION_CHECK == 0) {
            checkEphemerals(node, replica);
        }
        world.workloads.forEach(workload -> workload.onTurn(node, replica));
    }

    /** Checks that a majority of the disks has all applied slots when a node replies to a client. */
    public void onReply(SimServer node, PaxosReplica replica) {
        highestApplied = Math.max(highestApplied, replica.appliedSlot());
        majorities.onReply(node.id, replica.appliedSlot());
    }

    private void checkEphemerals(SimServer node, PaxosReplica replica) {
        for (long owner : replica.tree().ephemeralOwners()) {
            world.judge(Check.EPHEMERAL_OWNER);
            if (!replica.sessions().contains(owner) && world.workloads.needsSession(replica, owner)) {
                throw new ViolationException(node + " has an ephemeral znode of session " + Long.toHexString(owner)
                        + ", which does not exist");
            }
        }
    }

    // ---- sessions

    void onElected(NodeId leader) {
        electedAt.put(leader, world.now());
    }

    void onSteppedDown(NodeId leader) {
        electedAt.remove(leader);
    }

    /** Checks that a new leader expires no session before this time has passed since its election. */
    void onExpired(NodeId node, int graceMillis) {
        Long since = electedAt.get(node);
        if (since != null) {
            world.judge(Check.GRACE_AFTER_ELECTION);
        }
        if (since != null && world.now() - since < graceMillis * 900_000L) {
            throw new ViolationException(node + " expires a session " + (world.now() - since) / 1_000_000
                    + " ms after its election, which is less than " + graceMillis + " ms");
        }
    }

    private Watched watched(SimServer node) {
        return nodes.get(node.id.value() - 1);
    }

    private PromiseLedger ledgerOf(SimServer node) {
        return watched(node).promises;
    }

    private Durable disk(SimServer node) {
        return watched(node).disk;
    }

    private static boolean isAbove(long round, int node, long otherRound, int otherNode) {
        return round != otherRound ? round > otherRound : node > otherNode;
    }

    /** A node that starts has read its journal up to this slot. */
    void onRestored(SimServer node, long journalSlot) {
        watched(node).journalSlot = journalSlot;
    }
}
