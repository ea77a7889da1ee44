package synod.replica.zab;

import java.util.ArrayDeque;
import synod.kernel.ByteReader;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.replica.zookeeper.ZooKeeperState;
import synod.wire.quorum.ForwardedRequest;
import synod.wire.quorum.QuorumPacket;
import synod.wire.quorum.SessionPackets;
import synod.wire.quorum.ZabTransactions;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.OrderedTransaction;
import synod.wire.zookeeper.TransactionCodec;
import synod.zab.Transaction;
import synod.zab.Zab;

/**
 * The requests of all servers, on the established leader. They wait here, in the order of their arrival, until the leader
 * can propose another transaction.
 */
final class Leadership {
    /** The rest of the leader. */
    interface Host {

        /** Proposes a transaction. */
        void propose(OrderedTransaction content, Transaction transaction);

        /** Answers a learner, or this server itself. */
        void reply(long connection, QuorumPacket packet);

        /** The client of a session was heard. */
        void onTouched(long session);
    }

    private record Arrived(long connection, QuorumPacket packet) {}

    private record Sync(long zxid, long connection) {}

    private final Host host;
    private final Zab core;
    private final RequestResolver resolver;
    private final ArrayDeque<Arrived> waiting = new ArrayDeque<>();
    private final ArrayDeque<Sync> syncs = new ArrayDeque<>();

    /** Everything up to this transaction is applied. */
    private long applied;

    Leadership(Host host, ZabReplicaSettings settings, ZooKeeperState state, Zab core) {
        this.host = host;
        this.core = core;
        this.applied = core.deliveredUpTo();
        this.resolver = new RequestResolver(state, settings.zookeeper(), core);
    }

    /**
     * Takes a packet that is not for the core.
     *
     * @param connection the connection of the learner, or {@link RequestResolver#SELF}
     * @throws MalformedBytesException if it cannot be read
     */
    void take(long connection, QuorumPacket packet) throws MalformedBytesException {
        // Read the packets now: the connection with a malformed one must end.
        switch (packet.type()) {
            case ForwardedRequest.TYPE -> {
                ForwardedRequest.of(packet);
                waiting.addLast(new Arrived(connection, packet));
            }
            case SessionPackets.REVALIDATE -> {
                SessionPackets.readTouch(new ByteReader(SessionPackets.dataOf(packet)));
                waiting.addLast(new Arrived(connection, packet));
            }
            case SessionPackets.PING -> {
                ByteReader in = new ByteReader(SessionPackets.dataOf(packet));
                while (in.remaining() > 0) {
                    host.onTouched(SessionPackets.readTouch(in).session());
                }
            }
            default -> {
                // Newer releases may send more.
            }
        }
    }

    /** Takes a packet of this server's own clients. */
    void take(QuorumPacket packet) {
        waiting.addLast(new Arrived(RequestResolver.SELF, packet));
    }

    /** Handles the waiting requests while there is room for proposals. */
    void run(long wallMillis) {
        try {
            while (!waiting.isEmpty() && core.hasRoom()) {
                Arrived next = waiting.removeFirst();
                if (next.packet.type() == SessionPackets.REVALIDATE) {
                    attach(next);
                } else {
                    resolve(next.connection, ForwardedRequest.of(next.packet), wallMillis);
                }
            }
        } catch (MalformedBytesException e) {
            throw new InvariantViolationException("a request that was read before is malformed: " + e.getMessage());
        }
    }

    private void attach(Arrived asked) throws MalformedBytesException {
        long session = SessionPackets.readTouch(new ByteReader(SessionPackets.dataOf(asked.packet)))
                .session();
        boolean isValid = resolver.attach(session, asked.connection);
        if (isValid) {
            host.onTouched(session);
        }
        host.reply(asked.connection, SessionPackets.validity(new SessionPackets.Validity(session, isValid)));
    }

    private void resolve(long connection, ForwardedRequest request, long wallMillis) throws MalformedBytesException {
        if (request.type() == OpCode.SYNC) {
            syncs.addLast(new Sync(core.lastLogged(), connection));
            answerSyncs();
        } else {
            OrderedTransaction next = resolver.resolve(connection, request, core.nextZxid(), wallMillis);
            host.propose(next, ZabTransactions.of(next.zxid(), TransactionCodec.encode(next)));
        }
    }

    /** A transaction was applied. */
    void onApplied(OrderedTransaction transaction) {
        applied = transaction.zxid();
        resolver.onApplied(transaction);
        answerSyncs();
    }

    private void answerSyncs() {
        while (!syncs.isEmpty() && syncs.getFirst().zxid <= applied) {
            host.reply(syncs.removeFirst().connection, new QuorumPacket(SessionPackets.SYNC, 0, null));
        }
    }
}
