package synod.server.state;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Health;
import synod.kernel.NodeId;
import synod.kernel.PeerState;
import synod.replica.Capability;
import synod.replica.Status;
import synod.server.process.Seconds;

/** Logs each change in the condition of another member once. For the event loop only. */
public final class PeerLog implements Consumer<PublishedState> {
    private static final Logger log = LoggerFactory.getLogger("peers");

    /** The time that the others get to connect to a server that has just started, or to one that has just become a member. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The condition of a member, with the time for which it must last. A shorter one is usually a pause of this server, or a burst of writes. */
    enum Condition {
        HEALTHY(900, "is healthy again"),
        UNREACHABLE(900, "is unreachable. Unless you have stopped it, check its process and the network"),
        BAD_DISK(900, "has a full or unresponsive disk. See its log"),
        RECOVERING(900, "is connected, but does not vote until it has caught up"),
        LAGGING(10_000, "is connected, but is far behind. Check its disk and its network");

        private final long lastingNanos;
        private final String text;

        Condition(long lastingMillis, String text) {
            this.lastingNanos = TimeUnit.MILLISECONDS.toNanos(lastingMillis);
            this.text = text;
        }
    }

    private static final class Peer {
        final long knownSince;
        Condition logged = Condition.HEALTHY;
        Condition seen = Condition.HEALTHY;
        long seenSince;
        long troubleSince;

        Peer(long now) {
            knownSince = now;
            seenSince = now;
        }
    }

    private final NodeId self;
    private final Map<NodeId, Peer> peers = new HashMap<>();

    public PeerLog(NodeId self) {
        this.self = self;
    }

    @Override
    public void accept(PublishedState state) {
        Status status = state.status();
        // Before there is an ensemble, and outside of it, other lines name the missing servers.
        if (status == null || status.ensembleId() == 0 || state.servers().find(self) == null) {
            return;
        }
        // Only the leader of Multi-Paxos has a link to each observer.
        boolean seesObservers =
                status.role() == Status.Role.LEADER && state.capabilities().contains(Capability.PEER_REPORTS);
        Map<NodeId, Condition> all = new HashMap<>();
        state.servers().servers().stream()
                .filter(line -> !line.id().equals(self) && (seesObservers || !line.isObserver()))
                .forEach(line -> all.put(line.id(), conditionOf(state, line.id(), line.isObserver())));
        onConditions(all, state.nanos());
    }

    private static Condition conditionOf(PublishedState state, NodeId id, boolean isObserver) {
        if (isObserver ? !state.linked().contains(id) : state.silentVoters().contains(id)) {
            return Condition.UNREACHABLE;
        }
        // ZAB tells only whether there is a connection.
        Health.Peer peer = state.health().of(id);
        if (peer == null) {
            return Condition.HEALTHY;
        }
        if (peer.state() == PeerState.SILENT) {
            return Condition.UNREACHABLE;
        }
        if (peer.state().hasBadDisk()) {
            return Condition.BAD_DISK;
        }
        if (!isObserver && !peer.isVoting()) {
            return Condition.RECOVERING;
        }
        return peer.isInSync() ? Condition.HEALTHY : Condition.LAGGING;
    }

    /** Takes the present condition of all members that this server can judge. */
    void onConditions(Map<NodeId, Condition> all, long now) {
        peers.keySet().retainAll(all.keySet());
        all.forEach((id, condition) -> {
            Peer peer = peers.computeIfAbsent(id, unused -> new Peer(now));
            if (condition != peer.seen) {
                peer.seen = condition;
                peer.seenSince = now;
            }
            boolean hasLasted = now - peer.seenSince >= condition.lastingNanos && now - peer.knownSince >= GRACE_NANOS;
            if (condition != peer.logged && hasLasted) {
                write(id, peer);
            }
        });
    }

    private static void write(NodeId id, Peer peer) {
        if (peer.logged == Condition.HEALTHY) {
            peer.troubleSince = peer.seenSince;
        }
        peer.logged = peer.seen;
        if (peer.seen == Condition.HEALTHY) {
            log.info(
                    "server {} {}, after {}",
                    id.value(),
                    peer.seen.text,
                    Seconds.text(peer.seenSince - peer.troubleSince));
        } else if (peer.seen == Condition.RECOVERING) {
            log.info("server {} {}", id.value(), peer.seen.text);
        } else {
            log.warn("server {} {}", id.value(), peer.seen.text);
        }
    }
}
