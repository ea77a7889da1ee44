package synod.replica.zab;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.LongMap;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.wire.quorum.ForwardedRequest;
import synod.wire.quorum.QuorumMessageCodec;
import synod.wire.quorum.QuorumPacket;
import synod.wire.quorum.ServerTag;
import synod.wire.quorum.SessionPackets;
import synod.zab.Message;

/** The connections of servers that follow or observe this one, or that want to. */
final class LearnerConnections {
    /** Receives the packets. */
    interface Receiver {
        /** Receives a message for the core. */
        void onMessage(NodeId from, Message message);

        /** Receives a packet about requests and sessions. */
        void onRequest(long connection, QuorumPacket packet) throws MalformedBytesException;
    }

    /** The state of one connection. */
    private static final class Learner {
        private final long connection;
        private byte[] carry = new byte[0];

        /** The server at the other end; null before its first packet. */
        private @Nullable NodeId node;

        private @Nullable ServerTag tag;

        private Learner(long connection) {
            this.connection = connection;
        }
    }

    private final int maxBytes;
    private final Receiver receiver;
    private final LongMap<Learner> learners = new LongMap<>();

    LearnerConnections(int maxBytes, Receiver receiver) {
        this.maxBytes = maxBytes;
        this.receiver = receiver;
    }

    void add(long connection) {
        learners.put(connection, new Learner(connection));
    }

    boolean contains(long connection) {
        return learners.find(connection) != null;
    }

    /** Forgets a connection. Returns the server at its other end, or null if it has not sent its number. */
    @Nullable
    NodeId remove(long connection) {
        Learner learner = learners.remove(connection);
        return learner == null ? null : learner.node;
    }

    /** Returns the connections of the servers that pass a test. */
    List<Long> matching(Predicate<NodeId> test) {
        List<Long> found = new ArrayList<>();
        learners.forEach(each -> {
            if (each.node != null && test.test(each.node)) {
                found.add(each.connection);
            }
        });
        return found;
    }

    /**
     * Takes the next bytes of a connection.
     *
     * @throws MalformedBytesException if they do not follow the protocol; the connection must then be closed
     */
    void accept(long connection, Bytes received) throws MalformedBytesException {
        Learner learner = learners.find(connection);
        if (learner == null) {
            return;
        }
        byte[] joined = Arrays.copyOf(learner.carry, learner.carry.length + received.length());
        System.arraycopy(received.array(), received.offset(), joined, learner.carry.length, received.length());
        Bytes rest = Bytes.wrap(joined);
        for (int size = QuorumPacket.size(rest, maxBytes); size > 0; size = QuorumPacket.size(rest, maxBytes)) {
            take(learner, QuorumPacket.read(rest.slice(0, size)));
            rest = rest.slice(size, rest.length() - size);
            if (learners.find(connection) != learner) {
                return;
            }
        }
        learner.carry = rest.toArray();
    }

    private void take(Learner learner, QuorumPacket packet) throws MalformedBytesException {
        NodeId from = learner.node;
        if (from == null) {
            from = QuorumMessageCodec.senderOf(packet);
            learner.tag = QuorumMessageCodec.tagOf(packet);
            learner.node = from;
        }
        int type = packet.type();
        if (type == ForwardedRequest.TYPE || type == SessionPackets.REVALIDATE || type == SessionPackets.PING) {
            receiver.onRequest(learner.connection, packet);
        }
        Message message = QuorumMessageCodec.decode(packet, learner.connection);
        if (message != null) {
            receiver.onMessage(from, message);
        }
    }

    /** Returns the tag of a connected server; null for any other one, and for one of Apache ZooKeeper. */
    @Nullable
    ServerTag tagOf(NodeId server) {
        List<Long> found = matching(server::equals);
        Learner learner = found.isEmpty() ? null : learners.find(found.get(0));
        return learner == null ? null : learner.tag;
    }
}
