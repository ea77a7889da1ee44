package synod.replica.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import synod.kernel.NodeId;
import synod.replica.ReplicaNote.SilentLink;

/**
 * Finds links that are open but carry nothing, as behind a proxy or a firewall that has lost its state. A new connection may work, but
 * TCP would keep the old one for many minutes.
 *
 * <p>Silence is weak evidence, and a new link repeats what was in transit. So it counts only where it does harm: while this server has no
 * leader, and on the leader, which would keep a member out by holding on to its dead link.
 *
 * <p>After an outage, TCP stays silent for up to as long again, because it doubles the pause between its repetitions. A server without a
 * leader would send its clients away meanwhile, so it dials sooner.
 */
final class SilentLinks {
    /** Servers report to each other every second, and one without a leader asks for votes as often. */
    static final long SILENT_NANOS = 5_000_000_000L;

    /** The time after which a leader steps down. It leaves two seconds to keep the clients with a session timeout of ten. */
    static final long LEADERLESS_NANOS = 3_000_000_000L;

    private static final class Link {
        long silentSince;

        /** False until the link has carried something. Its peer may still load its data, so a new link would not help. */
        boolean hasWorked;

        Link(long now) {
            silentSince = now;
        }
    }

    private final TreeMap<NodeId, Link> links = new TreeMap<>();

    /** The last time at which this server followed a leader, or did not run. */
    private long excusedAt;

    private long tickedAt;

    SilentLinks(long now) {
        this.excusedAt = now;
        this.tickedAt = now;
    }

    void onLinkUp(long now, NodeId peer) {
        links.put(peer, new Link(now));
    }

    void onLinkDown(NodeId peer) {
        links.remove(peer);
    }

    void onHeard(long now, NodeId peer) {
        Link link = links.get(peer);
        if (link != null) {
            link.silentSince = now;
            link.hasWorked = true;
        }
    }

    /**
     * Returns the links that should be renewed now.
     *
     * @param isFollower true if this server hears another one that leads
     */
    @SuppressWarnings("MixedMutabilityReturnType") // Callers only read the result.
    List<SilentLink> onTick(long now, boolean isFollower, boolean isLeading) {
        boolean wasPaused = now - tickedAt > LEADERLESS_NANOS / 2;
        tickedAt = now;
        excusedAt = isFollower || wasPaused ? now : excusedAt;
        if (now - excusedAt < LEADERLESS_NANOS) {
            return List.of();
        }
        List<SilentLink> silent = new ArrayList<>();
        links.forEach((peer, link) -> {
            long limitNanos = link.hasWorked && !isLeading ? LEADERLESS_NANOS : SILENT_NANOS;
            if (now - Math.max(link.silentSince, excusedAt) >= limitNanos) {
                link.silentSince = now;
                link.hasWorked = false;
                silent.add(new SilentLink(peer, limitNanos));
            }
        });
        return silent;
    }
}
