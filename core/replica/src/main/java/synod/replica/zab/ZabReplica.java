package synod.replica.zab;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.LevelRange;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.Capability;
import synod.replica.Freshness;
import synod.replica.Node;
import synod.replica.ReplicaStats;
import synod.replica.Status;
import synod.replica.ZooKeeperFront;
import synod.replica.log.ServerStart;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.replica.migration.Switcher;
import synod.replica.wire.peer.ClusterId;
import synod.replica.wire.peer.PeerHello;
import synod.replica.wire.quorum.ElectionMessage;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.wire.quorum.QuorumMessageCodec;
import synod.replica.wire.quorum.QuorumPacket;
import synod.replica.wire.quorum.ServerProtocol;
import synod.replica.wire.quorum.SessionPackets;
import synod.replica.wire.quorum.SnapshotStreamWriter;
import synod.replica.wire.quorum.ZabTransactions;
import synod.service.zookeeper.clients.SessionLeases;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.tree.UnresolvedAcls;
import synod.wire.zookeeper.OrderedTransaction;
import synod.zab.ElectionVote;
import synod.zab.Event;
import synod.zab.Message;
import synod.zab.Record;
import synod.zab.RestoredHistory;
import synod.zab.ServerState;
import synod.zab.Transaction;
import synod.zab.Zab;
import synod.zab.ZabNote;
import synod.zab.Zxid;

/** One server of a ZooKeeper ensemble without its threads, sockets and files. */
public final class ZabReplica implements Node {
    /**
     * The time for which an election holds the connection of a learner, as a multiple of the wait at its end. The election may need the
     * vote of that learner, which has none to give while it waits.
     */
    private static final int EARLY_WAITS = 5;

    private final ZabReplicaSettings settings;
    private final ZabPorts ports;
    private final ZabService service;
    private final ZooKeeperFront front;
    private final Zab core;
    private final CoreEffects effects = new CoreEffects();
    private final QuorumMessageCodec codec;
    private final ZabSwitcher switcher;
    private final ZabStorage storage;
    private final HistoryMatching matching;
    private final FuzzyJoin join;

    /** Messages of the core to its own server, which are events. */
    private final ArrayDeque<Message> own = new ArrayDeque<>();

    private final DecodedTransactions decoded = new DecodedTransactions();

    /** Not null while this server has no data and does not know whether the ensemble is new. */
    private @Nullable NewEnsemble founding;

    private @Nullable Leadership leadership;

    private final LearnerConnections learners;
    private final ZabLimits limits;

    /** Servers that have connected before this one knows that it leads. */
    private final ArrayDeque<Early> early = new ArrayDeque<>();

    private @Nullable ZooKeeperCommands received;
    private @Nullable LeaderStream stream;

    private long now;
    private long wallMillis;

    private record Early(NodeId from, Message message, long closeAt) {}

    /**
     * The content of the disk.
     *
     * @param founding not null if the disk has no data, and the ensemble may be new
     * @param since the switch that has brought this server to ZAB; null if it began with ZAB
     */
    record Stored(
            RestoredHistory history,
            EpochLineage lineage,
            ZooKeeperCommands commands,
            @Nullable NewEnsemble founding,
            long diskId,
            @Nullable ProtocolSwitch since) {}

    /** Called by {@link ZabStart#start}. */
    ZabReplica(
            ZabReplicaSettings settings,
            ZabPorts ports,
            ServerStart start,
            ZabStorage storage,
            Stored stored,
            LevelRange levels) {
        this.settings = settings;
        this.ports = ports;
        this.now = start.now();
        this.wallMillis = start.wallMillis();
        this.service = new ZabService(settings, ports, start, stored.commands, this::toLeader);
        this.front = service.front();
        this.core = new Zab(settings.self(), settings.zab(), stored.history);
        this.storage = storage;
        this.matching = new HistoryMatching(core, settings.zab(), stored.lineage, ports::note);
        this.join = new FuzzyJoin(core, storage);
        join.onLoaded(stored.commands.state().tree());
        this.founding = stored.founding;
        this.learners = new LearnerConnections(settings.maxBytes(), settings.memory(), ports, new FromLearners());
        this.limits = new ZabLimits(settings, ports, () -> core, learners, storage, this::drop);
        this.switcher =
                new ZabSwitcher(settings.self(), stored.diskId, stored.since, levels, ports, () -> core, learners);
        this.codec = new QuorumMessageCodec(settings.self().value(), switcher::tag);
    }

    @Override
    public Set<Capability> capabilities() {
        return Capability.of(ServerProtocol.ZAB);
    }

    @Override
    public ZooKeeperFront front() {
        return front;
    }

    // Inputs from other servers.

    @Override
    public void onElectionMessage(NodeId from, ElectionMessage message) {
        if (message instanceof ElectionMessage.Switched switched) {
            switcher.onSwitched(
                    from, switched.change(), transaction -> effects.deliver(transaction.zxid(), transaction));
        } else if (message instanceof ElectionMessage.Vote vote && switcher.admitsVote(from, vote.tag())) {
            switcher.onVote(from, vote.notification().members());
            join.onVote(from, vote);
            onVote(from, vote.notification());
        }
    }

    private void onVote(NodeId from, Message.Notification vote) {
        if (founding != null && settings.membership().indexOf(from) >= 0) {
            founding.onVote(from, vote);
            checkFounding();
            if (core.lastLogged() != Zxid.UNKNOWN && core.epoch() == 0) {
                // The end of the founding passes the votes on.
                return;
            }
        }
        if (matching.admitsVote(vote, now)) {
            step(new Event.Received(from, vote));
        }
    }

    /** Starts with an empty history if no voter has data, and takes part in the election once all have done so. */
    private void checkFounding() {
        NewEnsemble votes = founding;
        if (votes == null || switcher.hasLeft()) {
            return;
        }
        if (core.lastLogged() == Zxid.UNKNOWN && core.state() == ServerState.LOOKING && votes.isConfirmed()) {
            core.beginEmpty(now, effects);
        }
        if (core.epoch() > 0) {
            founding = null;
        } else if (core.lastLogged() != Zxid.UNKNOWN && votes.mayElect(now)) {
            founding = null;
            // The others repeat their votes only after a long time. Without them this server would back a worse leader.
            votes.forEachVote((from, vote) -> step(new Event.Received(from, vote)));
        }
    }

    /** Bytes have arrived over a connection. They must not change. */
    public void onBytes(long connection, Bytes bytes) {
        LeaderStream current = stream;
        try {
            if (current != null && current.connection == connection) {
                // The order to connect waits for the disk, so a connection can open after its leader was given up.
                NodeId leader = core.leader();
                if (leader != null && !service.isServing()) {
                    // A long transfer has no pings, but each piece shows that the leader works.
                    step(new Event.Received(leader, new Message.Ping(connection, 0)));
                }
                current.accept(bytes);
            } else {
                learners.accept(connection, bytes);
            }
        } catch (MalformedBytesException e) {
            ports.note(new ZabReplicaNote.Malformed(String.valueOf(e.getMessage())));
            drop(connection);
        }
    }

    /** The bytes before the oldest open {@link QuorumPort#confirmSent} of a connection have left. */
    public void onSent(long connection) {
        LearnerOutbox outbox = learners.outbox(connection);
        NodeId learner = learners.serverOf(connection);
        if (outbox != null && outbox.onSent(now) && learner != null) {
            // The learner answers no pings while it receives the initial history.
            step(new Event.Received(learner, new Message.Ping(connection, 0)));
        }
    }

    private void drop(long connection) {
        ports.disconnect(connection);
        onDisconnected(connection);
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
        NodeId learner = forgetLearner(connection);
        if (learner != null) {
            early.removeIf(waiting -> waiting.message.connection() == connection);
            step(new Event.Received(learner, new Message.Closed(connection)));
        }
    }

    private @Nullable NodeId forgetLearner(long connection) {
        if (leadership != null) {
            leadership.onDisconnected(connection);
        }
        return learners.remove(connection);
    }

    private final class FromLearners implements LearnerConnections.Receiver {
        @Override
        public void onPaxosHello(long connection, PeerHello hello) {
            PeerHello answer = switcher.answer(hello);
            if (answer != null) {
                ByteWriter out = new ByteWriter(PeerHello.LENGTH);
                answer.encode(out);
                ports.write(connection, out.toBytes());
            }
        }

        @Override
        public void onMessage(NodeId from, Message message) {
            if (message instanceof Message.LearnerInfo) {
                // The learner has given up its earlier connections.
                learners.matching(from::equals).stream()
                        .filter(other -> other != message.connection())
                        .forEach(ZabReplica.this::drop);
                if (!switcher.admitsLearner(from) || !limits.admitsLearner(from)) {
                    drop(message.connection());
                    return;
                }
                if (isElecting()) {
                    // The others may know the result of the election before this server.
                    early.removeIf(waiting -> waiting.from.equals(from));
                    holdEarly(from, message);
                    return;
                }
            } else if (message instanceof Message.Ack ack && leadership != null) {
                ports.proposalMeter().onAcknowledged(from, ack.zxid(), ack.zxid());
            }
            step(new Event.Received(from, message));
        }

        @Override
        public void onRequest(long connection, QuorumPacket packet) throws MalformedBytesException {
            Leadership current = leadership;
            if (current != null) {
                current.take(connection, packet);
                if (packet.type() == SessionPackets.PING) {
                    current.rounds().onAnswer(Objects.requireNonNull(learners.serverOf(connection)), packet.zxid());
                }
                limits.checkForwarded(connection, current.waitingBytes(connection));
            }
        }
    }

    private final class LeaderHost implements Leadership.Host {
        @Override
        public void propose(OrderedTransaction content, Transaction transaction) {
            decoded.put(content);
            ports.proposalMeter().onProposed(content.zxid(), content.timeMillis());
            service.proposals().add(transaction.data().length());
            step(new Event.Propose(transaction.data(), transaction.members()));
        }

        @Override
        public void reply(long connection, QuorumPacket packet) {
            LearnerOutbox outbox = learners.outbox(connection);
            if (connection == RequestResolver.SELF) {
                service.onReply(packet);
            } else if (outbox != null) {
                outbox.add(now, packet);
            }
        }

        @Override
        public void reportMove(long owner, long session) {
            QuorumPacket moved = new QuorumPacket(SessionPackets.MOVED, session, null);
            if (owner != RequestResolver.SELF) {
                reply(RequestResolver.SELF, moved);
            }
            for (long connection : learners.matching(core::isInSync)) {
                // Apache ZooKeeper would log a warning, and it renews a session only for a frame of the client.
                if (connection != owner && !learners.isApache(connection)) {
                    reply(connection, moved);
                }
            }
        }

        @Override
        public boolean hasRoom() {
            return limits.hasRoom();
        }

        @Override
        public void onRefused(long connection, long limitBytes) {
            limits.report(connection, ZabReplicaNote.Limit.FORWARDED, limitBytes);
        }

        @Override
        public boolean onTouched(SessionPackets.Touch touch) {
            return front.clients().sessionTimers().onTouched(touch.session(), touch.timeoutMillis(), now);
        }

        @Override
        public void ping(QuorumPacket packet) {
            for (long connection : learners.matching(core::isInSync)) {
                LearnerOutbox outbox = learners.outbox(connection);
                if (outbox != null && !outbox.isFull()) {
                    outbox.add(now, packet);
                }
            }
        }
    }

    private final class FromLeader implements LeaderStream.Receiver {
        private final NodeId leader;

        /** The memory of the packets before this server serves. The core keeps their transactions until then. */
        private long initialBytes;

        private @Nullable PendingSync pending;

        private FromLeader(NodeId leader) {
            this.leader = leader;
        }

        @Override
        public boolean onPacket(QuorumPacket packet) throws MalformedBytesException {
            LeaderStream current = stream;
            if (SessionPackets.isForService(packet)) {
                service.onReply(packet);
            } else if (current != null) {
                Message message = QuorumMessageCodec.decode(packet, current.connection);
                if (message != null
                        && HistoryMatching.beginsSync(message)
                        && !matching.admitsSync(leader, packet, now, () -> core.adoptEpoch(effects))) {
                    drop(current.connection);
                    return false;
                }
                if (message != null) {
                    decoded.onMessage(message);
                    if (message instanceof Message.Proposal proposal && service.isServing()) {
                        long zxid = proposal.transaction().zxid();
                        ports.proposalMeter().onReceived(zxid, decoded.timeMillis(zxid));
                    }
                    pass(message, current);
                    if (message instanceof Message.Snap && stream == current) {
                        storage.beginReceiving(packet.zxid(), matching.offered());
                    }
                }
                initialBytes += service.isServing() ? 0 : ZabMemory.cost(packet);
                if (!service.isServing() && initialBytes > settings.memory().replayBytes()) {
                    core.preferSnapshot(now, effects);
                    takeOwn();
                }
            }
            return stream == current;
        }

        private void pass(Message message, LeaderStream current) throws MalformedBytesException {
            PendingSync sync = pending;
            if (sync == null) {
                step(new Event.Received(leader, message));
                return;
            }
            List<Message> due =
                    sync.take(message, initialBytes > settings.memory().replayBytes());
            pending = sync.isComplete() ? null : sync;
            for (int i = 0; i < due.size() && stream == current; i++) {
                step(new Event.Received(leader, due.get(i)));
            }
        }

        @Override
        public void onStateBytes(Bytes piece) {
            storage.receive(piece);
        }

        @Override
        public void onState(ZooKeeperCommands arrived) {
            received = arrived;
            if (UnresolvedAcls.areIn(arrived.state().tree())) {
                pending = new PendingSync(arrived.state().tree(), decoded, ports::note);
                // The disk gets the leader's bytes, whose unknown ACLs older releases refuse.
                storage.want();
            }
        }
    }

    // The core.

    private void step(Event event) {
        stepCore(event);
        takeOwn();
    }

    private void stepCore(Event event) {
        if (!switcher.hasLeft()) {
            storage.confirmRestored();
            core.step(now, event, effects);
            join.afterStep();
        }
    }

    /** Takes the messages of the core to its own server. */
    private void takeOwn() {
        while (!own.isEmpty()) {
            stepCore(new Event.Received(settings.self(), own.removeFirst()));
        }
        while (!early.isEmpty() && !isElecting()) {
            Early first = early.removeFirst();
            stepCore(new Event.Received(first.from, first.message));
        }
        if (core.isEstablished() != (leadership != null)) {
            changeLeadership();
        }
        if (core.isServing()) {
            matching.onServing();
        }
        service.serveWith(core, now, !core.isServing() && !matching.refused().isEmpty());
    }

    private boolean isElecting() {
        return core.state() == ServerState.LOOKING && !core.isWithdrawn();
    }

    private void changeLeadership() {
        boolean isLeading = core.isEstablished();
        leadership = isLeading ? new Leadership(new LeaderHost(), settings, front.state(), core) : null;
        switcher.onLeadership();
        front.clients().onLeading(isLeading);
        if (isLeading) {
            // A session can have ended in a snapshot that still has its znodes.
            for (long owner : tree().ephemeralOwners()) {
                if (!sessions().contains(owner)) {
                    service.writes().expireSession(owner);
                }
            }
        }
    }

    /** Sends a packet to the leader, which can be this server. */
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
            if (record instanceof Record.Replaced) {
                matching.onStateReplaced();
                service.replaceState(
                        Objects.requireNonNull(received, "the leader has not sent its state"), now, wallMillis);
                join.onReplaced(tree());
                received = null;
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
            switch (message) {
                case Message.Notification vote -> {
                    if (core.lastLogged() == 0 && core.epoch() == 0) {
                        // The voters of a new ensemble take this vote as proof that the empty history is durable.
                        storage.send(() -> sendVote(to, vote));
                    } else {
                        sendVote(to, vote);
                    }
                }
                case Message.LearnerInfo _ -> {
                    storage.endReceiving();
                    stream = new LeaderStream(message.connection(), settings.maxBytes(), new FromLeader(to));
                    decoded.clear();
                    received = null;
                    ports.connect(to, message.connection());
                    toLeader(codec.encode(message, false));
                }
                case Message.Closed _ -> {
                    if (isToLeader(message)) {
                        stream = null;
                        storage.endReceiving();
                    }
                    ports.disconnect(message.connection());
                }
                case Message.Ack _, Message.Ping _, Message.EpochAck _, Message.FromLeader _ -> {
                    // The connection of a message that has waited for the disk can have ended.
                    if (isToLeader(message)) {
                        toLeader(codec.encode(message, false));
                        if (message instanceof Message.Ack ack) {
                            ports.proposalMeter().onStored(ack.zxid(), ack.zxid());
                        }
                    }
                }
            }
        }

        private void sendVote(NodeId to, Message.Notification vote) {
            ElectionVote sent = founding == null ? vote.vote() : NewEnsemble.announce(vote.vote());
            Message.Notification complete = new Message.Notification(vote.state(), sent, core.members());
            ports.sendToElection(to, new ElectionMessage.Vote(complete, switcher.tag()));
        }

        private boolean isToLeader(Message message) {
            LeaderStream current = stream;
            return current != null && current.connection == message.connection();
        }

        @Override
        public void deliver(long position, Transaction transaction) {
            limits.onApplied(now, transaction);
            matching.onApplied(transaction);
            if (switcher.onDelivered(transaction, front.state())) {
                return;
            }
            OrderedTransaction content = decoded.take(transaction);
            join.beforeApplying(content);
            service.apply(content);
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
        if (message instanceof Message.Closed) {
            forgetLearner(connection);
            ports.disconnect(connection);
            return;
        }
        LearnerOutbox outbox = Objects.requireNonNull(learners.outbox(connection));
        if (message instanceof Message.Ping && outbox.isFull()) {
            // The waiting packets show the learner that this server works.
            return;
        }
        if (leadership != null && message instanceof Message.Commit commit) {
            leadership.beforeCommit(commit.zxid());
        } else if (leadership != null && message instanceof Message.Inform inform) {
            leadership.beforeCommit(inform.transaction().zxid());
        }
        if (message instanceof Message.Proposal proposal
                && learners.isApache(connection)
                && core.isEstablished()
                && proposal.transaction().zxid() > core.deliveredUpTo()) {
            outbox.addOpenProposal(now, codec.encode(message, true));
            return;
        }
        QuorumPacket packet = codec.encode(message, true);
        boolean hasLineage = HistoryMatching.beginsSync(message) && !learners.isApache(connection);
        outbox.add(now, hasLineage ? matching.withLineage(packet) : packet);
        if (message instanceof Message.Snap) {
            FuzzySnapshot.requireAcls(tree());
            outbox.add(
                    new SnapshotStreamWriter(sessions(), tree(), false), SnapshotStreamWriter.approximateBytes(tree()));
        } else if (message instanceof Message.NewLeader) {
            outbox.endInitialHistory(now);
        }
    }

    // Time.

    @Override
    public void advance(long newNow, long newWallMillis) {
        now = Math.max(now, newNow);
        wallMillis = newWallMillis;
        front.clients().advance(now, wallMillis);
    }

    @Override
    public void onTick(long coin) {
        switcher.onTick(now);
        checkFounding();
        step(new Event.Tick());
        closeEarlyLearners();
        front.clients().onTick(core.isEstablished());
    }

    @Override
    public void endOfBatch(long freshNow) {
        now = Math.max(now, freshNow);
        front.clients().advance(now, wallMillis);
        if (!switcher.hasLeft() && limits.checkDisk(now, effects)) {
            takeOwn();
        }
        service.forwardWrites(membership());
        ProtocolSwitch due = switcher.takeDue(() -> leadership != null && leadership.alignQuotaUsage(wallMillis));
        if (due != null) {
            learners.matching(server -> !membership().contains(server)).forEach(this::drop);
            step(new Event.Propose(ZabTransactions.encode(due)));
        }
        limits.closeStalledLearners(now);
        if (leadership != null && !switcher.holdsProposals()) {
            leadership.run(wallMillis);
        }
        if (leadership != null && !switcher.hasLeft()) {
            leadership.confirm();
        }
        if (service.isServing()
                && storage.isDue(now)
                && !switcher.hasLeft()
                && tree().newestZxid() == tree().lastZxid()) {
            storage.begin(now, front.state().zxid(), matching.applied(), service.snapshot());
        }
        storage.advance(now);
        limits.paceLearners(now, leadership);
        limits.endOfBatch(stream);
        front.clients().endOfBatch();
    }

    @Override
    public long deadline() {
        if (storage.canAdvance()) {
            return now;
        }
        long ofHost = Math.min(service.deadline(), Math.min(switcher.deadline(), limits.deadline(now)));
        long ofElection = Math.min(core.deadline(), earlyDeadline());
        return Math.min(ofElection, Math.min(front.clients().deadline(), ofHost));
    }

    private void holdEarly(NodeId from, Message message) {
        early.addLast(
                new Early(from, message, now + EARLY_WAITS * settings.zab().finalizeNanos()));
    }

    /** A learner whose vote counts may stay. A server of Apache ZooKeeper would begin a new round, which voids the slower votes. */
    private void closeEarlyLearners() {
        while (now >= earlyDeadline()) {
            Early first = early.removeFirst();
            if (core.isBackedBy(first.from)) {
                holdEarly(first.from, first.message);
            } else {
                drop(first.message.connection());
            }
        }
    }

    private long earlyDeadline() {
        return early.isEmpty() ? Long.MAX_VALUE : early.getFirst().closeAt;
    }

    /** Checks the limits of the memory, for the simulator. See {@link ZabLimits#check}. */
    public void checkMemory(int longestTransactionBytes) {
        limits.check(leadership, ZabMemory.cost(longestTransactionBytes));
    }

    // Disk.

    @Override
    public void onDurable(long position) {
        storage.onDurable(position);
        takeOwn();
    }

    @Override
    public void onJournalFull() {
        limits.onJournalFull();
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
        service.handOver();
    }

    @Override
    public boolean isHandedOver() {
        return service.report().isHandingOver();
    }

    @Override
    public ReplicaStats figures() {
        return service.figures();
    }

    /** Returns 0, because ZooKeeper does not number its ensembles. */
    @Override
    public long ensembleId() {
        return 0;
    }

    @Override
    public ClusterId cluster() {
        return switcher.cluster();
    }

    @Override
    public Switcher switcher() {
        return switcher;
    }

    @Override
    public int featureLevel() {
        return switcher.featureLevel();
    }

    @Override
    public Membership membership() {
        return core.members().membership();
    }

    @Override
    public @Nullable ServerLine lineOf(NodeId server) {
        ServerLine active = Node.super.lineOf(server);
        return active != null
                ? active
                : ServerList.of(core.newestMembers().membership()).find(server);
    }

    @Override
    public List<NodeId> divergedPeers() {
        return matching.refused();
    }

    @Override
    public boolean isServing() {
        return service.isServing();
    }

    /** ZAB has no revocations, and a follower gets the leader's state in one step, so no state is worse than a stale one. */
    @Override
    public Freshness freshness(long freshNow) {
        SessionLeases leases = front().clients().leases();
        boolean isCurrent = leases.isWithinBound(freshNow) && (leases.hasCaughtUp() || isServing());
        return isCurrent ? Freshness.CURRENT : Freshness.STALE;
    }

    @Override
    public Status status() {
        return ZabStatus.of(core, settings, service, storage.isRunning());
    }

    @Override
    public long appliedSlot() {
        return core.deliveredUpTo();
    }
}
