package synod.replica.zab;

import java.util.Objects;
import java.util.function.Consumer;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.SnapshotSection;
import synod.replica.ReplicaNote;
import synod.replica.ReplicaStats;
import synod.replica.ZooKeeperFront;
import synod.replica.log.ProposalSizes;
import synod.replica.log.ServerStart;
import synod.replica.log.ServingMode;
import synod.replica.serving.Obstacle;
import synod.replica.serving.ServingReport;
import synod.replica.serving.ServingState;
import synod.replica.wire.quorum.QuorumPacket;
import synod.replica.wire.quorum.SessionPackets;
import synod.service.zookeeper.SessionRules;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.service.zookeeper.clients.ZooKeeperService;
import synod.service.zookeeper.commands.OrderedTransactions;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.session.LocalSessions;
import synod.wire.zookeeper.OrderedTransaction;
import synod.zab.Zab;
import synod.zab.Zxid;

/** The ZooKeeper service of a server with ZAB: its state, which a leader can replace, and its clients. */
final class ZabService {
    private static final long NEVER = Long.MAX_VALUE;

    private final ZabReplicaSettings settings;
    private final ZabPorts ports;
    private final ServerStart start;
    private final SessionIds ids;
    private final ForwardedWrites writes;
    private final ProposalSizes proposals = new ProposalSizes();
    private final ZooKeeperFront front;
    private ZooKeeperCommands commands;
    private OrderedTransactions transactions;

    /** The core decides whether this server is in sync, and no connection outlasts that. So it needs none of the rules for lapses. */
    private ServingReport serving = ServingReport.FIRST;

    /**
     * The time at which this server lost its leader. {@link #NEVER} if it has one, or if its state may lack transactions that it
     * has served before: after a start it does not know which transactions of its journal are committed.
     */
    private long leaderlessSince = NEVER;

    /** @param leader sends a packet to the leader, which can be this server */
    ZabService(
            ZabReplicaSettings settings,
            ZabPorts ports,
            ServerStart start,
            ZooKeeperCommands first,
            Consumer<QuorumPacket> leader) {
        this.settings = settings;
        this.ports = ports;
        this.start = start;
        this.ids = new SessionIds(settings.self().value(), start.wallMillis());
        this.writes = new ForwardedWrites(
                ids,
                first.state().sessions(),
                leader,
                windowBytes(settings.membership()),
                settings.zookeeper().rules().isAudited());
        this.commands = first;
        this.transactions = prepare(first);
        this.front = new ZooKeeperFront(first.state(), newClients(start.now(), start.wallMillis()), null);
    }

    /** Returns half of the leader's limit for one server, because the leader may have a smaller heap. */
    private long windowBytes(Membership members) {
        return settings.memory()
                        .forwardedBytesOfOne(
                                members.voters().size() + members.observers().size())
                / 2;
    }

    private OrderedTransactions prepare(ZooKeeperCommands loaded) {
        // Each server writes its own configuration file to /zookeeper/config, as in ZooKeeper.
        loaded.restoreMembership(settings.membership(), false);
        return new OrderedTransactions(loaded);
    }

    private ZooKeeperClients newClients(long now, long wallMillis) {
        // A leader of Apache ZooKeeper refuses a local session whose id begins with its own number.
        LocalSessions locals = new LocalSessions(
                () -> ids.next(commands.state().sessions()),
                settings.zookeeper().tickNanos());
        ZooKeeperClients clients =
                new ZooKeeperService(settings.zookeeper()).clientSide(commands, locals, writes, ports, start);
        clients.leases().reportTo(report -> {
            if (isServing()) {
                writes.report(report);
            }
        });
        clients.advance(now, wallMillis);
        return clients;
    }

    ZooKeeperFront front() {
        return front;
    }

    ForwardedWrites writes() {
        return writes;
    }

    ProposalSizes proposals() {
        return proposals;
    }

    boolean isServing() {
        return serving.isOpen();
    }

    ServingReport report() {
        return serving;
    }

    /** Replaces the state by the one that the leader has sent. No client is connected meanwhile. */
    void replaceState(ZooKeeperCommands arrived, long now, long wallMillis) {
        if (serving.isReadOnly()) {
            serving = serving.become(new ServingState.Closed(Obstacle.SNAPSHOT));
        }
        leaderlessSince = NEVER;
        front.clients().onServing(ServingMode.NONE);
        front.clients().endOfBatch();
        writes.reset(arrived.state().sessions());
        commands = arrived;
        transactions = prepare(arrived);
        front.replace(arrived.state(), newClients(now, wallMillis));
    }

    /** Applies a committed transaction. */
    void apply(OrderedTransaction content) {
        writes.apply(content, transactions);
        front.clients().leases().onProgress();
    }

    /** Freezes the present state for a snapshot. */
    SnapshotSection snapshot() {
        return commands.snapshot();
    }

    /** Sends the writes of this batch of inputs to the leader, as far as its limit for this number of members allows. */
    void forwardWrites(Membership members) {
        writes.resizeWindow(windowBytes(members));
        writes.endOfBatch(front.clients().figures()::sessionOf);
    }

    /**
     * Serves clients as long as the core is in sync. Some time later it serves clients that only read, if the operator allows it and
     * no peer has another history.
     */
    void serveWith(Zab core, long now, boolean isDiverged) {
        if (core.isServing() && !isServing()) {
            beginServing(core);
        } else if (!core.isServing() && isServing()) {
            endServing(now);
        } else if (isDiverged && !isServing()) {
            leaderlessSince = NEVER;
            if (serving.isReadOnly()) {
                enter(new ServingState.Closed(Obstacle.DISPUTED));
            }
        } else if (now >= deadline()) {
            ports.note(new ReplicaNote.ReadOnly(now - leaderlessSince));
            enter(new ServingState.ReadOnly());
        }
    }

    private void beginServing(Zab core) {
        FuzzySnapshot.requireAcls(commands.state().tree());
        serving = serving.become(new ServingState.Open());
        leaderlessSince = NEVER;
        front.clients().acceptEpochStart(Zxid.of(core.epoch(), 0));
        commands.showVersion(core.members().membership(), core.members().version());
        ports.note(new ReplicaNote.Serving(Objects.requireNonNull(core.leader())));
        front.clients().leases().onExpiryPaused(0);
        front.clients().leases().onLeaderReachable();
        front.clients().onServing(serving.mode());
    }

    private void endServing(long now) {
        serving = serving.become(new ServingState.Closed(Obstacle.NO_LEADER));
        leaderlessSince = now;
        writes.reset(front.state().sessions());
        ports.note(new ReplicaNote.NotServing(0));
        front.clients().onServing(serving.mode());
        front.clients().endLocalSessions();
    }

    /** Returns the time at which the read-only mode begins. */
    long deadline() {
        long waitNanos = settings.zookeeper().sessions().readOnlyNanos();
        boolean isDue = !serving.isReadOnly() && leaderlessSince != NEVER && waitNanos != SessionRules.NEVER;
        return isDue ? leaderlessSince + waitNanos : NEVER;
    }

    private void enter(ServingState next) {
        serving = serving.become(next);
        front.clients().onServing(serving.mode());
    }

    /** The leader, which can be this server, has answered a question about a session or the end of the history. */
    void onReply(QuorumPacket packet) {
        if (packet.type() == SessionPackets.SYNC) {
            writes.onSynced((service, waiter) -> front.clients().onReadable(waiter), transactions);
            return;
        }
        if (packet.type() == SessionPackets.MOVED) {
            front.clients().leases().onMoved(packet.zxid());
            return;
        }
        try {
            writes.onValidity(SessionPackets.readValidity(packet));
        } catch (MalformedBytesException e) {
            ports.note(new ZabReplicaNote.Malformed(String.valueOf(e.getMessage())));
        }
    }

    /** Takes no new clients from now on. */
    void handOver() {
        serving = serving.handOver();
        front.clients().onServing(serving.mode());
    }

    ReplicaStats figures() {
        return new ReplicaStats(front.state(), writes::hasPending, proposals, front.clients());
    }
}
