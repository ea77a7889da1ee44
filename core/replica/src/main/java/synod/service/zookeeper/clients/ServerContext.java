package synod.service.zookeeper.clients;

import synod.kernel.LongMap;
import synod.replica.log.ClientPort;
import synod.replica.log.CommandLog;
import synod.replica.log.ServingMode;
import synod.service.zookeeper.ClientMeter;
import synod.service.zookeeper.HeldReplies;
import synod.service.zookeeper.PoolLoans;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.keeper.KeeperZnodes;
import synod.service.zookeeper.session.LocalSessions;

/** The server as the client side of the ZooKeeper service sees it: its settings, state and ports, the time, and the serving mode. */
final class ServerContext {
    /** Monotonic nanoseconds. */
    long now;

    /** Milliseconds since 1970. */
    long wallMillis;

    /** With ZAB, the zxid {@code (epoch, 0)} of the leader that this server is in sync with. No transaction has it. */
    long epochStart;

    ServingMode mode = ServingMode.NONE;
    boolean isLeading;
    ClientMeter meter = ClientMeter.NONE;

    final ZooKeeperSettings settings;
    final ZooKeeperState state;

    /** The sessions that only this server knows. */
    final LocalSessions locals;

    final CommandLog log;
    final PoolLoans loans;

    final KeeperZnodes keeper;

    /** The open connections by their numbers. Only {@link ClientTable} changes the map. */
    final LongMap<ClientState> connections = new LongMap<>();

    final UnreadReplies unread;

    /** The port of the clients. */
    final HeldReplies held;

    /** The stage between {@link #held} and the sockets. */
    final LeasedPort leased;

    ServerContext(
            ZooKeeperSettings settings,
            ZooKeeperState state,
            LocalSessions locals,
            PoolLoans loans,
            CommandLog log,
            ClientPort port,
            long now) {
        this.settings = settings;
        this.state = state;
        this.locals = locals;
        this.log = log;
        this.loans = loans;
        this.keeper = new KeeperZnodes(settings, () -> state.sessions().isZooKeeper());
        this.leased = new LeasedPort(port, settings.limits().replyBytes() / 8, now);
        this.unread = new UnreadReplies(settings.limits().replyBytes(), leased, connections);
        this.held = new HeldReplies(leased, settings.limits().replyBytes() / 8, unread::onWritten);
        this.now = now;
    }

    /** Returns true if new clients of all kinds are taken. */
    boolean isServing() {
        return mode == ServingMode.ALL;
    }

    /** Returns true if only clients are taken that accept a read-only server. */
    boolean isReadOnly() {
        return mode == ServingMode.READ_ONLY;
    }

    /** Counts an applied transaction, unless the server replays its journal or catches up. */
    void countTransaction() {
        if (isServing()) {
            meter.onTransaction(isLeading, wallMillis - log.turn().timeMillis());
        }
    }
}
