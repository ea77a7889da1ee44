package synod.replica.zab;

import java.util.Objects;
import synod.kernel.MalformedBytesException;
import synod.replica.ReplicaNote;
import synod.replica.ReplicaStats;
import synod.replica.ZooKeeperNode;
import synod.replica.log.ClientSide;
import synod.replica.log.ProposalSizes;
import synod.replica.log.ServerStart;
import synod.replica.log.ServingMode;
import synod.replica.wire.quorum.QuorumPacket;
import synod.replica.wire.quorum.SessionPackets;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.service.zookeeper.clients.ZooKeeperService;
import synod.service.zookeeper.commands.OrderedTransactions;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.zab.Zab;
import synod.zab.Zxid;

/** The ZooKeeper service of a server with ZAB: its state, which a leader can replace, and its clients. */
abstract class ZabService extends ZooKeeperNode {
    final ZabReplicaSettings settings;
    final ZabPorts ports;
    final ForwardedWrites writes;
    final ProposalSizes proposals = new ProposalSizes();
    private final ServerStart start;
    ZooKeeperCommands commands;
    OrderedTransactions transactions;
    ZooKeeperClients clients;
    boolean isServing;
    long now;
    long wallMillis;
    private boolean isHandingOver;

    ZabService(ZabReplicaSettings settings, ZabPorts ports, ServerStart start, ZooKeeperCommands first) {
        this.settings = settings;
        this.ports = ports;
        this.start = start;
        this.now = start.now();
        this.wallMillis = start.wallMillis();
        this.writes = new ForwardedWrites(
                new SessionIds(settings.self().value(), start.wallMillis()),
                first.state().sessions(),
                this::toLeader,
                // Half of the leader's limit: the leader may have a smaller heap, or more members by now.
                settings.memory()
                                .forwardedBytesOfOne(settings.membership().all().size())
                        / 2);
        load(first);
    }

    /** Sends a packet to the leader, which can be this server. */
    abstract void toLeader(QuorumPacket packet);

    /** Clients of these sessions were heard here; the leader counts their time. */
    abstract void onTouched(long[] sessions);

    private void load(ZooKeeperCommands loaded) {
        commands = loaded;
        // Each server writes its own configuration file to /zookeeper/config, as in ZooKeeper.
        loaded.restoreMembership(settings.membership(), false);
        transactions = new OrderedTransactions(loaded);
        clients = new ZooKeeperService(settings.zookeeper()).clientSide(loaded, writes, ports, start);
        clients.reportTouched(this::onTouched);
        clients.advance(now, wallMillis);
    }

    /** Replaces the state by the one that the leader has sent. No client is connected meanwhile. */
    final void replaceState(ZooKeeperCommands arrived) {
        clients.onServing(ServingMode.NONE);
        clients.endOfBatch();
        writes.reset(arrived.state().sessions());
        load(arrived);
        onClientsReplaced();
    }

    /** Serves clients as long as the core is in sync. */
    final void serveWith(Zab core) {
        if (core.isServing() == isServing) {
            return;
        }
        isServing = core.isServing();
        if (isServing) {
            clients.acceptEpochStart(Zxid.of(core.epoch(), 0));
            commands.showVersion(core.members().membership(), core.members().version());
            ports.note(new ReplicaNote.Serving(Objects.requireNonNull(core.leader())));
        } else {
            writes.reset(sessions());
            ports.note(new ReplicaNote.NotServing(0));
        }
        clients.onServing(mode());
    }

    private ServingMode mode() {
        if (!isServing) {
            return ServingMode.NONE;
        }
        return isHandingOver ? ServingMode.CONNECTED : ServingMode.ALL;
    }

    /** The leader, which can be this server, has answered a question about a session or the end of the history. */
    final void onReply(QuorumPacket packet) {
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

    @Override
    protected ZooKeeperClients clients() {
        return clients;
    }

    @Override
    protected ClientSide entrance() {
        return clients;
    }

    @Override
    protected ZooKeeperState state() {
        return commands.state();
    }

    @Override
    public void advance(long newNow, long newWallMillis) {
        now = Math.max(now, newNow);
        wallMillis = newWallMillis;
        clients.advance(now, wallMillis);
    }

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
    public ReplicaStats figures() {
        return new ReplicaStats(state(), writes::hasPending, proposals, clients);
    }

    /** Returns 0, because ZooKeeper does not number its ensembles. */
    @Override
    public long ensembleId() {
        return 0;
    }
}
