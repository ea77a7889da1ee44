package synod.replica.paxos;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.ReplicaSettings;
import synod.replica.log.LogApplier;
import synod.replica.log.OrderedLog;
import synod.replica.log.PeerPort;
import synod.replica.snapshot.SnapshotFetch;
import synod.replica.wire.peer.PeerMessage;

/**
 * The work of a replica whose state was wrong: it copies a snapshot from another voter, and after the next start compares its digest
 * with those of the voters. It keeps its journal, so it keeps its promises and its vote.
 */
final class StateRepair {
    /** Result of the comparison. */
    enum Verdict {
        OPEN,
        RIGHT,
        WRONG
    }

    /** An answer for a slot further back than this is of no use, and the peer is asked again. */
    private static final int KEPT_SLOTS = 4_096;

    private final NodeId self;
    private final long pauseNanos;
    private final PeerPort peers;
    private final OrderedLog log;
    private final Set<NodeId> linked;
    private final @Nullable SnapshotFetch fetch;
    private final TreeMap<Long, Long> ownDigests = new TreeMap<>();

    /** The answers for slots that this server has not applied yet. */
    private final Map<NodeId, PeerMessage.DigestReply> early = new TreeMap<>();

    private final Map<NodeId, Boolean> agreements = new TreeMap<>();
    private long askAt = Long.MIN_VALUE;
    private int attempts;

    /**
     * @param linked the connected servers; changes with the connections
     * @param fetch null if this replica has started from the copy
     */
    StateRepair(
            ReplicaSettings settings,
            PeerPort peers,
            OrderedLog log,
            LogApplier applier,
            Set<NodeId> linked,
            @Nullable SnapshotFetch fetch) {
        this.self = settings.self();
        this.pauseNanos = settings.log().retransmitNanos();
        this.peers = peers;
        this.log = log;
        this.linked = linked;
        this.fetch = fetch;
        ownDigests.put(applier.appliedSlot(), applier.digest());
    }

    boolean isCopying() {
        return fetch != null;
    }

    long deadline() {
        return askAt;
    }

    void onTick(long now) {
        if (now < askAt) {
            return;
        }
        askAt = now + pauseNanos;
        List<NodeId> voters = linked.stream().filter(this::isVoter).toList();
        if (voters.isEmpty()) {
            return;
        }
        if (log.isLeading()) {
            log.transfer(now, null);
        }
        if (fetch != null) {
            // Ask each voter twice: the first request may only make it take a snapshot.
            fetch.begin(voters.get(Math.floorMod(attempts++ / 2, voters.size())), now);
            return;
        }
        voters.forEach(voter -> peers.send(voter, new PeerMessage.DigestRequest()));
    }

    private boolean isVoter(NodeId server) {
        return log.membership().indexOf(server) >= 0;
    }

    void onApplied(long slot, long digest) {
        ownDigests.put(slot, digest);
        ownDigests.headMap(slot - KEPT_SLOTS).clear();
        early.forEach(this::compare);
        early.values().removeIf(reply -> reply.slot() <= slot);
    }

    void onReply(NodeId from, PeerMessage.DigestReply reply) {
        if (reply.slot() > ownDigests.lastKey()) {
            early.putIfAbsent(from, reply);
        }
        compare(from, reply);
    }

    private void compare(NodeId from, PeerMessage.DigestReply reply) {
        Long own = ownDigests.get(reply.slot());
        if (own != null && isVoter(from) && !isCopying()) {
            agreements.put(from, own == reply.digest());
        }
    }

    /** Returns RIGHT if a majority of the voters has this state, and WRONG if most of those that have answered have another. */
    Verdict verdict() {
        int same = Collections.frequency(agreements.values(), true);
        if (same > 0
                && same + (isVoter(self) ? 1 : 0) > log.membership().voters().size() / 2) {
            return Verdict.RIGHT;
        }
        return agreements.size() > 2 * same ? Verdict.WRONG : Verdict.OPEN;
    }
}
