package synod.sim.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.sim.time.EventQueue;
import synod.zab.Message;

/**
 * Simulated network. The messages of a connection arrive in order. If one of them is lost, the connection ends: no later
 * message arrives, and both ends learn this after some time, or only from their own timeouts.
 */
final class ZabNetwork {
    /** Receives the delivered messages. */
    interface Receiver {
        /** @param state the state that belongs to a {@link Message.Snap}, otherwise null */
        void receive(int from, int to, Message message, @Nullable ReplicaState state);
    }

    private static final long MAX_NOTICE_NANOS = 2_000_000_000L;

    private record Ends(int learner, int leader) {}

    private final EventQueue queue;
    private final ZabFaults faults;
    private final SplittableRandom random;
    private final Receiver receiver;
    private final int nodes;
    private final boolean[] isCut;
    private final long[] lastArrival;
    private final Map<Long, Ends> connections = new TreeMap<>();

    ZabNetwork(EventQueue queue, ZabFaults faults, SplittableRandom random, int nodes, Receiver receiver) {
        this.queue = queue;
        this.faults = faults;
        this.random = random;
        this.nodes = nodes;
        this.receiver = receiver;
        this.isCut = new boolean[(nodes + 1) * (nodes + 1)];
        this.lastArrival = new long[isCut.length];
    }

    void send(int from, int to, Message message, @Nullable ReplicaState state) {
        if (message instanceof Message.LearnerInfo) {
            connections.put(message.connection(), new Ends(from, to));
        }
        int path = path(from, to);
        if (isCut[path] || faults.isLost()) {
            end(message.connection());
            return;
        }
        long arrival = Math.max(lastArrival[path], queue.now() + faults.messageDelay());
        lastArrival[path] = arrival;
        queue.at(arrival, () -> {
            if (isCut[path]) {
                end(message.connection());
            } else if (message.connection() == Message.NO_CONNECTION || connections.containsKey(message.connection())) {
                if (message instanceof Message.Closed) {
                    connections.remove(message.connection());
                }
                receiver.receive(from, to, message, state);
            }
        });
    }

    /** Ends a connection. */
    private void end(long connection) {
        Ends ends = connections.remove(connection);
        if (ends != null) {
            notice(ends.leader, ends.learner, connection);
            notice(ends.learner, ends.leader, connection);
        }
    }

    private void notice(int from, int to, long connection) {
        if (random.nextInt(4) > 0) {
            queue.at(
                    queue.now() + random.nextLong(MAX_NOTICE_NANOS),
                    () -> receiver.receive(from, to, new Message.Closed(connection), null));
        }
    }

    /** Ends all connections of a server. */
    void endAll(int node) {
        List<Long> ended = new ArrayList<>();
        connections.forEach((connection, ends) -> {
            if (ends.learner == node || ends.leader == node) {
                ended.add(connection);
            }
        });
        ended.forEach(this::end);
    }

    /** Cuts all paths between two groups, at least in one direction. */
    void partition(long group, boolean isOneWay) {
        for (int from = 1; from <= nodes; from++) {
            for (int to = 1; to <= nodes; to++) {
                boolean isFromGroup = (group >> from & 1) != 0;
                boolean isToGroup = (group >> to & 1) != 0;
                isCut[path(from, to)] = isFromGroup != isToGroup && (isFromGroup || !isOneWay);
            }
        }
    }

    private int path(int from, int to) {
        return from * (nodes + 1) + to;
    }
}
