package synod.replica.zab;

import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.ReplicaNote;
import synod.replica.ReplicaStats;
import synod.replica.Status;
import synod.replica.log.ProposalSizes;
import synod.replica.log.ServerStart;
import synod.replica.log.ServingMode;
import synod.replica.zookeeper.OrderedTransactions;
import synod.replica.zookeeper.ZooKeeperClients;
import synod.replica.zookeeper.ZooKeeperCommands;
import synod.replica.zookeeper.ZooKeeperService;
import synod.replica.zookeeper.ZooKeeperState;
import synod.wire.quorum.QuorumMessageCodec;
import synod.wire.quorum.QuorumPacket;
import synod.wire.quorum.SessionPackets;
import synod.wire.quorum.SnapshotStreamWriter;
import synod.wire.zookeeper.OrderedTransaction;
import synod.wire.zookeeper.TransactionCodec;
import synod.zab.Event;
import synod.zab.Message;
import synod.zab.Record;
import synod.zab.RestoredHistory;
import synod.zab.ServerState;
import synod.zab.Transaction;
import synod.zab.Zab;
import synod.zab.ZabNote;

/** One server of a ZooKeeper ensemble without its threads, sockets and files. */
public final class ZabReplica extends ZooKeeperNode {
    private final ZabReplicaSettings settings;
    private final ZabPorts ports;
    private final ServerStart start;
    private final RestoredHistory restored;
    private Zab core;
    private final CoreEffects effects = new CoreEffects();
    private final QuorumMessageCodec codec;
    private final ForwardedWrites writes;
    private final ZabStorage storage;
    private final ProposalSizes proposals = new ProposalSizes();

    /** Messages of the core to its own server, which are events. */
    private final ArrayDeque<Message> own = new ArrayDeque<>();

    private final DecodedTransactions decoded = new DecodedTransactions();

    private ZooKeeperCommands commands;
    private ZooKeeperState state;
    private OrderedTransactions transactions;
    private ZooKeeperClients clients;
    /** Not null while this server has no data and does not know whether the ensemble is new. */
    private @Nullable NewEnsemble founding;

    private @Nullable Leadership leadership;

    private final LearnerConnections learners;

    /** Servers that have connected before this one knows that it leads. */
    private final ArrayDeque<Early> early = new ArrayDeque<>();

    private @Nullable ZooKeeperCommands received;
    private @Nullable LeaderStream stream;
    private boolean isServing;
    private boolean isHandingOver;
    private long now;
    private long wallMillis;

    private record Early(NodeId from, Message message) {}

    /** Called by {@link ZabStart#start}. */
    ZabReplica(
            ZabReplicaSettings settings,
            ZabPorts ports,
            ServerStart start,
            RestoredHistory restored,
            ZooKeeperCommands commands,
            ZabStorage storage,
            @Nullable NewEnsemble founding) {
        this.settings = settings;
        this.ports = ports;
        this.start = start;
        this.now = start.now();
        this.wallMillis = start.wallMillis();
        this.codec = new QuorumMessageCodec(settings.self().value(), 0, null);
        this.core = new Zab(settings.self(), settings.zab(), restored);
        this.storage = storage;
        this.restored = restored;
        this.founding = founding;
        this.learners = new LearnerConnections(settings.maxBytes(), new FromLearners());
        this.commands = commands;
        this.state = commands.state();
        this.writes = new ForwardedWrites(
                new SessionIds(settings.self().value(), start.wallMillis()), state.sessions(), this::toLeader);
        this.transactions = new OrderedTransactions(commands);
        this.clients = clientSide(commands);
    }

    private ZooKeeperClients clientSide(ZooKeeperCommands commands) {
        // Each server writes its own configuration file to /zookeeper/config, as in ZooKeeper.
        commands.restoreMembership(settings.membership(), false);
        ZooKeeperClients side = new ZooKeeperService(settings.zookeeper()).clientSide(commands, writes, ports, start);
        side.reportTouched(this::onTouched);
        side.advance(now, wallMillis);
        return side;
    }

    /** Clients of these sessions were heard here; the leader counts their time. */
    private void onTouched(long[] sessions) {
        if (leadership != null) {
            clients.onTouched(sessions);
        } else {
            writes.onTouched(sessions);
        }
    }

    // Inputs from other servers.

    /** Another server has sent a vote. */
    public void onVote(NodeId from, Message.Notification vote) {
        if (founding != null && settings.membership().indexOf(from) >= 0) {
            founding.onVote(from, vote);
            checkFounding();
        }
        step(new Event.Received(from, vote));
    }

    /** Starts with an empty history if no voter has data. */
    private void checkFounding() {
        if (founding != null && (core.state() != ServerState.LOOKING || founding.isConfirmed())) {
            if (core.state() == ServerState.LOOKING) {
                core = new Zab(
                        settings.self(),
                        settings.zab(),
                        new RestoredHistory(restored.members(), 0, restored.records(), restored.coin()));
            }
            founding = null;
        }
    }

    /** Bytes have arrived over a connection. They must not change. */
    public void onBytes(long connection, Bytes bytes) {
        LeaderStream current = stream;
        try {
            if (current != null && current.connection == connection) {
                current.accept(bytes);
            } else {
                learners.accept(connection, bytes);
            }
        } catch (MalformedBytesException e) {
            ports.note(new ZabReplicaNote.Malformed(String.valueOf(e.getMessage())));
            ports.disconnect(connection);
            onDisconnected(connection);
        }
    }

    /** Another server has connected to the quorum port. */
    public void onAccepted(long connection) {
        learners.add(connection);
    }

    /** A connection has ended, or could not be opened. */
    public void onDisconnected(long connection) {
        LeaderStream current = stream;
        NodeId leader = core.leader();
        if (current != null && current.connection == connection && leader != null) {
            stream = null;
            step(new Event.Received(leader, new Message.Closed(connection)));
            return;
        }
        NodeId learner = learners.remove(connection);
        if (learner != null) {
            early.removeIf(waiting -> waiting.message.connection() == connection);
            step(new Event.Received(learner, new Message.Closed(connection)));
        }
    }

    private final class FromLearners implements LearnerConnections.Receiver {
        @Override
        public void onMessage(NodeId from, Message message) {
            if (message.kind() == Message.Kind.LEARNER_INFO) {
                learners.olderOf(message.connection()).forEach(older -> {
                    ports.disconnect(older);
                    onDisconnected(older);
                });
                if (core.state() == ServerState.LOOKING) {
                    // The others may know the result of the election before this server.
                    early.addLast(new Early(from, message));
                    return;
                }
            }
            step(new Event.Received(from, message));
        }

        @Override
        public void onRequest(long connection, QuorumPacket packet) throws MalformedBytesException {
            Leadership current = leadership;
            if (current != null) {
                current.take(connection, packet);
            }
        }
    }

    private final class LeaderHost implements Leadership.Host {
        @Override
        public boolean hasRoom() {
            return core.hasRoom();
        }

        @Override
        public long nextZxid() {
            return core.nextZxid();
        }

        @Override
        public long lastProposed() {
            return core.lastLogged();
        }

        @Override
        public void propose(OrderedTransaction transaction) {
            Bytes data = TransactionCodec.encode(transaction);
            decoded.put(transaction);
            proposals.add(data.length());
            step(new Event.Propose(data));
        }

        @Override
        public void reply(long connection, QuorumPacket packet) {
            if (connection == RequestResolver.SELF) {
                onReply(packet);
            } else {
                ports.write(connection, packet.encoded());
            }
        }

        @Override
        public void onTouched(long session) {
            clients.onTouched(new long[] {session});
        }
    }

    /** The leader, which can be this server, has answered a question about a session or the end of the history. */
    private void onReply(QuorumPacket packet) {
        if (packet.type() == SessionPackets.SYNC) {
            writes.onSynced((service, waiter) -> clients.onReadable(waiter));
            return;
        }
        try {
            writes.onValidity(SessionPackets.readValidity(packet), transactions);
        } catch (MalformedBytesException e) {
            ports.note(new ZabReplicaNote.Malformed(String.valueOf(e.getMessage())));
        }
    }

    private final class FromLeader implements LeaderStream.Receiver {
        private final NodeId leader;

        private FromLeader(NodeId leader) {
            this.leader = leader;
        }

        @Override
        public boolean onPacket(QuorumPacket packet) throws MalformedBytesException {
            LeaderStream current = stream;
            if (packet.type() == SessionPackets.SYNC || packet.type() == SessionPackets.REVALIDATE) {
                onReply(packet);
            } else if (current != null) {
                Message message = QuorumMessageCodec.decode(packet, current.connection);
                if (message != null) {
                    decoded.onMessage(message);
                    step(new Event.Received(leader, message));
                    if (message.kind() == Message.Kind.SNAP && stream == current) {
                        storage.beginReceiving(packet.zxid());
                    }
                }
            }
            return stream == current;
        }

        @Override
        public void onStateBytes(Bytes piece) {
            storage.receive(piece);
        }

        @Override
        public void onState(ZooKeeperCommands arrived) {
            received = arrived;
        }
    }

    // The core.

    private void step(Event event) {
        core.step(now, event, effects);
        takeOwn();
    }

    /** Takes the messages of the core to its own server. */
    private void takeOwn() {
        while (!own.isEmpty()) {
            core.step(now, new Event.Received(settings.self(), own.removeFirst()), effects);
        }
        while (!early.isEmpty() && core.state() != ServerState.LOOKING) {
            Early first = early.removeFirst();
            core.step(now, new Event.Received(first.from, first.message), effects);
        }
        if (core.isEstablished() != (leadership != null)) {
            changeLeadership();
        }
        if (core.isServing() != isServing) {
            isServing = core.isServing();
            if (!isServing) {
                writes.reset(state.sessions());
            }
            clients.onServing(mode());
            if (isServing) {
                ports.note(new ReplicaNote.Serving(Objects.requireNonNull(core.leader())));
            } else {
                ports.note(new ReplicaNote.NotServing(0));
            }
        }
    }

    private void changeLeadership() {
        boolean isLeading = core.isEstablished();
        leadership = isLeading ? new Leadership(new LeaderHost(), settings, state, core.deliveredUpTo()) : null;
        clients.onLeading(isLeading);
        if (isLeading) {
            // A session can have ended in a snapshot that still has its znodes.
            for (long owner : state.tree().ephemeralOwners()) {
                if (!state.sessions().contains(owner)) {
                    writes.expireSession(owner);
                }
            }
        }
    }

    @Override
    ZooKeeperClients clients() {
        return clients;
    }

    @Override
    ZooKeeperState state() {
        return state;
    }

    private ServingMode mode() {
        if (!isServing) {
            return ServingMode.NONE;
        }
        return isHandingOver ? ServingMode.CONNECTED : ServingMode.ALL;
    }

    private void toLeader(QuorumPacket packet) {
        LeaderStream current = stream;
        if (leadership != null) {
            leadership.take(packet);
        } else if (current != null) {
            ports.write(current.connection, packet.encoded());
        }
    }

    private final class CoreEffects implements Effects<Message, Record, Transaction> {
        @Override
        public void persist(Record record) {
            storage.persist(record);
            if (record.kind() == Record.Kind.REPLACED) {
                replaceState();
            }
        }

        @Override
        public void send(NodeId to, Message message) {
            storage.send(() -> sendAhead(to, message));
        }

        @Override
        public void sendAhead(NodeId to, Message message) {
            if (to.equals(settings.self())) {
                own.addLast(message);
                return;
            }
            if (learners.contains(message.connection())) {
                toLearner(message);
                return;
            }
            switch (message.kind()) {
                case NOTIFICATION -> ports.sendVote(to, (Message.Notification) message);
                case LEARNER_INFO -> {
                    storage.endReceiving();
                    stream = new LeaderStream(message.connection(), settings.maxBytes(), new FromLeader(to));
                    decoded.clear();
                    received = null;
                    ports.connect(to, message.connection());
                    toLeader(codec.encode(message, false));
                }
                case CLOSED -> {
                    if (isToLeader(message)) {
                        stream = null;
                        storage.endReceiving();
                    }
                    ports.disconnect(message.connection());
                }
                case PING ->
                    toLeader(new QuorumPacket(
                            SessionPackets.PING, ((Message.Ping) message).zxid(), writes.takeTouched()));
                default -> {
                    // The connection of a message that has waited for the disk can have ended.
                    if (isToLeader(message)) {
                        toLeader(codec.encode(message, false));
                    }
                }
            }
        }

        private boolean isToLeader(Message message) {
            LeaderStream current = stream;
            return current != null && current.connection == message.connection();
        }

        @Override
        public void deliver(long position, Transaction transaction) {
            OrderedTransaction content = decoded.take(transaction);
            writes.apply(content, transactions);
            if (leadership != null) {
                leadership.onApplied(content);
            }
            storage.onApplied(transaction.data().length());
        }

        @Override
        public void note(Note note) {
            if (!(note instanceof ZabNote.ProposalDropped)) {
                ports.note(note);
            }
        }
    }

    private void toLearner(Message message) {
        long connection = message.connection();
        if (message.kind() == Message.Kind.CLOSED) {
            learners.remove(connection);
            ports.disconnect(connection);
            return;
        }
        ports.write(connection, codec.encode(message, true).encoded());
        if (message.kind() == Message.Kind.SNAP) {
            SnapshotStreamWriter.write(state.sessions(), state.tree(), piece -> ports.write(connection, piece));
        }
    }

    /** Replaces the state by the one that the leader has sent. No client is connected meanwhile. */
    private void replaceState() {
        ZooKeeperCommands arrived = received;
        if (arrived == null) {
            throw new InvariantViolationException("the leader has not sent its state");
        }
        received = null;
        clients.onServing(ServingMode.NONE);
        clients.endOfBatch();
        commands = arrived;
        state = arrived.state();
        writes.reset(state.sessions());
        transactions = new OrderedTransactions(arrived);
        clients = clientSide(arrived);
    }

    // Time.

    @Override
    public void advance(long newNow, long newWallMillis) {
        now = Math.max(now, newNow);
        wallMillis = newWallMillis;
        clients.advance(now, wallMillis);
    }

    @Override
    public void onTick(long coin) {
        checkFounding();
        step(new Event.Tick());
        clients.onTick(core.isEstablished());
    }

    @Override
    public void endOfBatch(long freshNow) {
        now = Math.max(now, freshNow);
        clients.advance(now, wallMillis);
        writes.endOfBatch(clients::sessionOf);
        if (leadership != null) {
            leadership.run(wallMillis);
        }
        if (isServing && storage.isDue()) {
            storage.begin(state.zxid(), commands.snapshot());
        }
        storage.advance();
        clients.endOfBatch();
    }

    @Override
    public long deadline() {
        if (storage.canAdvance()) {
            return now;
        }
        return Math.min(core.deadline(), clients.deadline());
    }

    // Disk.

    @Override
    public void onDurable(long position) {
        storage.onDurable(position);
        takeOwn();
    }

    @Override
    public void onSnapshotWanted() {
        storage.want();
    }

    @Override
    public void onSnapshotBlockWritten() {
        storage.onBlockWritten();
    }

    @Override
    public void onSnapshotSaved(long slot) {
        long zxid = storage.onSaved(slot);
        if (zxid >= 0) {
            step(new Event.SnapshotSaved(zxid));
        }
        takeOwn();
    }

    @Override
    public void onSnapshotAbandoned() {
        storage.onAbandoned();
    }

    // Operator.

    @Override
    public void handOver() {
        isHandingOver = true;
        clients.onServing(mode());
    }

    @Override
    public boolean isHandedOver() {
        return isHandingOver;
    }

    @Override
    public Status status() {
        return ZabStatus.of(core, settings, isServing, state, clients, storage.isRunning());
    }

    @Override
    public ReplicaStats figures() {
        return new ReplicaStats(state, writes::hasPending, proposals, clients);
    }

    @Override
    public long appliedSlot() {
        return core.deliveredUpTo();
    }
}
