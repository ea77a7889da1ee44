package synod.kernel;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ensemble as one replica sees it at one moment.
 *
 * @param own what this replica tells the others
 * @param isInSync true if this replica can write, and is close enough to take the next proposals
 * @param peers the other replicas, except those whose link is down
 * @param failuresTolerated any that many voters may fail now, if quorums are majorities
 * @param areWritesStopped true if there is a leader, but too few of its voters have a disk that takes writes
 * @param earlySlots the number of slots that this replica has chosen, as the leader, before a quorum of disks had them
 */
public record Health(
        Report own,
        boolean isInSync,
        List<Peer> peers,
        int failuresTolerated,
        boolean areWritesStopped,
        long earlySlots) {
    /** The health of a replica that has not started. */
    public static final Health UNKNOWN =
            new Health(new Report(PeerState.FROM_JOURNAL, List.of()), false, List.of(), 0, false, 0);

    /** Copies the list. */
    public Health {
        peers = List.copyOf(peers);
    }

    /**
     * The facts that only a replica itself can know.
     *
     * @param heard the peers whose messages reach it
     */
    public record Report(PeerState state, List<NodeId> heard) {
        /** Copies the list. */
        public Report {
            heard = List.copyOf(heard);
        }
    }

    /**
     * One other replica.
     *
     * @param isVoting false for an observer, and for a voter that recovers
     * @param isInSync true if it can write, and is close enough to take the next proposals
     * @param behindSlots the number of slots that this replica has delivered, and the other one has not
     * @param behindNanos the age of the oldest of these slots; 0 without one
     */
    public record Peer(
            NodeId id, PeerState state, boolean isVoting, boolean isInSync, long behindSlots, long behindNanos) {
        /** Returns true if the ensemble can rely on its votes. */
        public boolean countsForQuorum() {
            return isVoting && isInSync;
        }
    }

    /** Returns another replica; null if there is no link to it. */
    public @Nullable Peer of(NodeId id) {
        return peers.stream().filter(peer -> peer.id.equals(id)).findFirst().orElse(null);
    }

    /** Returns false if the disk of this replica is full or hangs. */
    public boolean canWrite() {
        return !own.state.hasBadDisk();
    }
}
