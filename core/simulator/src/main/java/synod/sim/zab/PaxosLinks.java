package synod.sim.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.NodeId;
import synod.replica.Replica;
import synod.replica.wire.peer.PeerMessage;
import synod.sim.time.EventQueue;

/** The links between the servers of a {@link ZabWorld} while they use Multi-Paxos. Messages of a link arrive in order. */
final class PaxosLinks {
    private static final long MAX_DELAY_NANOS = 3_000_000L;

    /** One direction of a link. */
    private static final class Direction {
        private final ZabServer from;
        private final ZabServer to;
        private long lastArrival;

        private Direction(ZabServer from, ZabServer to) {
            this.from = from;
            this.to = to;
        }
    }

    private final EventQueue queue;
    private final SplittableRandom random;
    private final List<Direction> open = new ArrayList<>();

    PaxosLinks(EventQueue queue, SplittableRandom random) {
        this.queue = queue;
        this.random = random;
    }

    /** Links two servers if they use Multi-Paxos, and do not know that they belong to different ensembles. */
    void connect(ZabServer one, ZabServer other) {
        if (one.replica() instanceof Replica first
                && other.replica() instanceof Replica second
                && find(one, other.id) == null
                && (first.ensembleId() == second.ensembleId() || first.ensembleId() == 0 || second.ensembleId() == 0)) {
            for (Direction direction : List.of(new Direction(one, other), new Direction(other, one))) {
                open.add(direction);
                deliver(direction, server -> server.onLinkUp(direction.from.id, FeatureLevel.SUPPORTED));
            }
        }
    }

    void send(ZabServer from, NodeId to, PeerMessage message) {
        Direction direction = find(from, to);
        if (direction != null) {
            deliver(direction, server -> server.onPeerMessage(from.id, message));
        }
    }

    /** Ends all links of a server. The messages on their way are lost. */
    void cut(ZabServer server) {
        for (Direction direction : List.copyOf(open)) {
            if (direction.from == server || direction.to == server) {
                open.remove(direction);
                queue.at(queue.now(), () -> direction.to.toPaxos(replica -> replica.onLinkDown(direction.from.id)));
            }
        }
    }

    private void deliver(Direction direction, Consumer<Replica> input) {
        direction.lastArrival = Math.max(direction.lastArrival, queue.now() + random.nextLong(MAX_DELAY_NANOS));
        queue.at(direction.lastArrival, () -> {
            if (open.contains(direction)) {
                direction.to.toPaxos(input);
            }
        });
    }

    private @Nullable Direction find(ZabServer from, NodeId to) {
        for (Direction direction : open) {
            if (direction.from == from && direction.to.id.equals(to)) {
                return direction;
            }
        }
        return null;
    }
}
