package synod.service.zookeeper.clients;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.ClientPort;
import synod.replica.log.ClientSide;
import synod.replica.log.CloseReason;
import synod.replica.log.CommandLog;
import synod.replica.log.ServingMode;
import synod.replica.members.MemberChanges;
import synod.replica.members.MemberSettings;
import synod.service.zookeeper.ClientMeter;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.HeldReplies;
import synod.service.zookeeper.PoolLoans;
import synod.service.zookeeper.SaslStep;
import synod.service.zookeeper.SourceSyncs;
import synod.service.zookeeper.WriteLimit;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.LocalSessions;
import synod.service.zookeeper.session.SessionExpiry;
import synod.service.zookeeper.session.SessionSecrets;
import synod.tree.Identity;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.KeeperFlag;

/**
 * The client side of the ZooKeeper service. A frame of a client goes to the handshake, to the logins or to the router, by
 * the state of its connection. Answers are gathered and leave at the end of a batch of inputs, with one write for each
 * connection.
 */
public final class ZooKeeperClients implements ClientSide {

    private final ServerContext server;
    private final Connections connections;
    private final ClientTable clients;
    private final Logins logins;
    private final ReplyBudget budget;
    private final RequestRouter router;
    private final SessionHandshake handshake;
    private final SessionLifetimes lifetimes;
    private final SessionLeases leases;
    private final ClientControl control;
    private final ClientFigures figures;
    private @Nullable Reconfigurations reconfigurations;

    private long leavingAtNanos;
    private long drainNanos = MemberSettings.DEFAULTS.drainNanos();

    /** The number of clients when this server left the ensemble. */
    private int leaving;

    /**
     * @param locals the sessions that only this server knows
     * @param now monotonic nanoseconds
     */
    public ZooKeeperClients(
            ZooKeeperSettings settings,
            ZooKeeperCommands commands,
            LocalSessions locals,
            PoolLoans loans,
            SessionSecrets secrets,
            CommandLog log,
            ClientPort port,
            long now) {
        ZooKeeperState state = commands.state();
        this.server = new ServerContext(settings, state, locals, loans, log, port, now);
        this.connections = Connections.of(server);
        this.clients = connections.clients();
        Authentication authentication = connections.authentication();
        Replies replies = connections.replies();
        Backpressure backpressure = connections.backpressure();
        this.logins = new Logins(settings.rules(), server.held, authentication, replies, backpressure, clients::close);
        ClientWatches watches = new ClientWatches(
                state.tree(),
                server,
                clients,
                replies,
                state.zxid(),
                settings.sessions().keptChanges());
        Reads reads = new Reads(server, watches, authentication, replies);
        this.budget = new ReplyBudget(server, clients, reads.sizes());
        this.router = new RequestRouter(server, connections, logins, reads, budget, this::upgrade, this::takePaused);
        this.lifetimes = new SessionLifetimes(server, connections);
        this.leases = new SessionLeases(server, connections, lifetimes.expiry(), this::onLeased);
        this.handshake = new SessionHandshake(server, connections, secrets, router, leases, this::takePaused);
        WriteReplies results = new WriteReplies(server, connections, watches, router, handshake, lifetimes);
        commands.setResults(results);

        this.control = new ClientControl(this, server, connections, router, results, lifetimes.expiry());
        this.figures = new ClientFigures(server, connections, router.dataLimit(), lifetimes.expiry());
    }

    /** Returns the connections for flow control. */
    public ClientControl control() {
        return control;
    }

    /** Returns the actions of an admin on sessions and connections. */
    public ClientActions actions() {
        return new ClientActions(server, clients);
    }

    /** Returns the figures for the operator. */
    public ClientFigures figures() {
        return figures;
    }

    /** Returns the features of ClickHouse Keeper that this server offers now. */
    public Set<KeeperFlag> keeperFlags() {
        return server.keeper.flags();
    }

    /** Connects the sources of this ensemble's mirrors. */
    public void syncWith(SourceSyncs sources) {
        router.syncWith(sources);
    }

    /** Returns the way from the client port to the other services. */
    public ServiceCalls serviceCalls() {
        return router.calls();
    }

    /** Returns the answers that wait for a semi-synchronous mirror. */
    public HeldReplies heldReplies() {
        return server.held;
    }

    /** Returns the leases of the sessions, which need a way to the leader. */
    public SessionLeases leases() {
        return leases;
    }

    private void onLeased(ClientState connection) {
        server.unread.onWritten();
        if (!connection.gone && connection.hasDeferred()) {
            router.proceed(connection, false);
        }
    }

    /** Registers the receiver of events for metrics. */
    public void measureWith(ClientMeter meter) {
        server.meter = meter;
    }

    /** Closes connections until at most this many are left. */
    public void keepAtMost(int count) {
        clients.closeAbove(count, CloseReason.NOT_SERVING);
    }

    /** Closes the connections without a session. Returns true if others are left. */
    public boolean closeSessionless() {
        clients.closeIf(connection -> connection.session == 0, CloseReason.NOT_SERVING);
        return clients.size() > 0;
    }

    /**
     * Ends sessions whose clients have left this server long ago. Only a log that records where each session is attached may call this.
     *
     * @param isLeaderWorking true if this server is in touch with a leader that has chosen a slot
     */
    public void endAbandonedSessions(boolean isLeaderWorking) {
        lifetimes.endAbandoned(isLeaderWorking);
    }

    /** Ends all local sessions, because the results of their requests will not arrive. Their connections must be closed. */
    public void endLocalSessions() {
        server.locals.endAll();
        server.locals.abandonUpgrades();
    }

    /** Accepts clients that have seen the start of an epoch of ZAB. Leaders of Apache ZooKeeper show it as their last zxid. */
    public void acceptEpochStart(long zxid) {
        server.epochStart = zxid;
    }

    /** Connects the changes of the members, which clients can ask for. */
    public void changeMembersWith(MemberChanges members) {
        drainNanos = members.settings().drainNanos();
        members.drainWhile(() -> clients.size() > 0);
        Reconfigurations taker = new Reconfigurations(server, connections, router, members, this::takePaused);
        reconfigurations = taker;
        router.onReconfig(taker::take);
    }

    private void upgrade(ClientState connection, Bytes frame) {
        handshake.upgrade(connection, frame);
    }

    @Override
    public void advance(long now, long wallMillis) {
        long idleNanos = now - server.now;
        server.now = now;
        server.wallMillis = wallMillis;
        handshake.onIdle(idleNanos + leases.advance());
    }

    @Override
    public void onConnected(long connection, Bytes address, List<Identity> proved) {
        clients.add(connections.authentication().begin(connection, address, proved));
    }

    @Override
    public void onGone(long connection) {
        clients.onGone(connection);
        server.leased.forget(connection);
    }

    @Override
    public void onRequest(long connection, Bytes request) {
        onFrame(connection, request, false);
    }

    /** A client has sent a request that waited too long before it came here: an operation is refused in order. */
    public void onLateRequest(long connection, Bytes request) {
        onFrame(connection, request, true);
    }

    private void onFrame(long id, Bytes frame, boolean isLate) {
        ClientState connection = clients.find(id);
        if (connection == null || connection.isDropped) {
            return;
        }
        try {
            switch (connection.state) {
                case GREETING -> handshake.greet(connection, ConnectRequest.decode(frame));
                case JOINING -> handshake.takeWhileJoining(connection, frame);
                case LOGGING_IN, CHANGING_MEMBERS, SYNCING -> connection.keep(frame);
                case OPEN -> router.take(connection, frame, isLate);
                case CLOSING -> {
                    // Requests after the end of the session, or after malformed bytes, are not executed.
                }
            }
        } catch (MalformedBytesException e) {
            server.held.note(new ClientNote.ClientMalformed(id, String.valueOf(e.getMessage())));
            clients.close(connection, CloseReason.MALFORMED);
        }
    }

    /** Takes the frames that a connection has sent while it was waiting. One of them may make it wait again. */
    private void takePaused(ClientState connection, ArrayDeque<Bytes> frames) {
        while (!frames.isEmpty() && connection.state != ClientState.State.CLOSING) {
            onFrame(connection.id, frames.removeFirst(), false);
        }
    }

    /** Refuses writes that can make the data grow from now on, or none. */
    public void refuseGrowth(boolean isRefused) {
        router.refuseGrowth(isRefused);
    }

    /** Refuses some writes of the clients of this server from now on, or none. */
    public void limitWrites(WriteLimit limit) {
        router.limitWrites(limit);
    }

    /** Returns the writes that this server refuses now. */
    public WriteLimit writeLimit() {
        return router.writeLimit();
    }

    /** A login token of a client was checked, as {@link ClientPort#logIn} asked. */
    public void onSaslStep(long id, SaslStep step) {
        ClientState connection = clients.find(id);
        ArrayDeque<Bytes> early = connection == null ? null : logins.onChecked(connection, step);
        if (connection != null && early != null) {
            takePaused(connection, early);
        }
    }

    @Override
    public void onReadable(long waiter) {
        ClientState connection = clients.find(waiter);
        if (connection != null && !handshake.onCaughtUp(connection)) {
            router.proceed(connection, false);
        }
    }

    /** A connection takes bytes again. */
    public void onWritable(long id) {
        ClientState connection = clients.find(id);
        if (connection != null) {
            router.onRoom(connection);
        }
    }

    /** A client has taken a part of its backlog. That counts as a ping, which some clients do not send while they receive anything. */
    public void onDraining(long id) {
        ClientState connection = clients.find(id);
        if (connection != null
                && connection.session != 0
                && connections.touches().renewAsHeard(connection)) {
            server.leased.onDraining(connection);
        }
    }

    @Override
    public void onServing(ServingMode mode) {
        if (mode == ServingMode.NONE) {
            server.mode = mode;
            clients.closeAll(CloseReason.NOT_SERVING);
        } else if (mode == ServingMode.ALL) {
            // Read-only mode can have ended earlier, for example with a removal.
            server.locals.endTemporary();
            clients.closeIf(connection -> connection.isReadOnly, CloseReason.READ_ONLY_ENDED);
        } else if (mode == ServingMode.LEAVING) {
            leavingAtNanos = server.now;
            leaving = clients.size();
        }
        server.mode = mode;
    }

    @Override
    public void onLeading(boolean isLeading) {
        server.isLeading = isLeading;
        lifetimes.onLeading(isLeading);
    }

    /** Lets a session of the ensemble expire before its timeout, if this server leads. The caller must check the result. */
    public void expire(long session) {
        lifetimes.expireNow(session);
    }

    @Override
    public void onTick(boolean isFollowed) {
        lifetimes.expire(isFollowed);
        budget.check(server.now, connection -> control.keepAlive(connection.id));
        budget.serve(router::onRoom);
        connections.backpressure().release(this::onFrame);
        clients.removeLeftoverWatches();
        router.dataLimit().check(clients, server.isServing());
        if (reconfigurations != null) {
            reconfigurations.onTick();
        }
        if (server.mode == ServingMode.LEAVING) {
            // Not all at once: the other servers have to take them.
            long left = Math.max(0, drainNanos - (server.now - leavingAtNanos));
            clients.closeAbove((int) Math.ceil(leaving * (double) left / drainNanos), CloseReason.NOT_SERVING);
        }
        handshake.early().onTick();
        leases.onTick();
    }

    /** Returns the timers of the sessions of the ensemble. */
    public SessionExpiry sessionTimers() {
        return lifetimes.expiry();
    }

    /** Clients of these sessions were heard; for the leader. */
    public void onTouched(long[] sessions) {
        lifetimes.expiry().onTouched(sessions, server.now);
    }

    /** Like {@link #onTouched}, for clients that get no lease. Their server may lag too much to know that an admin has ended a session. */
    public void onTouchedWithoutLease(long[] sessions) {
        onTouched(LongStream.of(sessions)
                .filter(session -> !server.state.sessions().isRevoked(session))
                .toArray());
    }

    /** Restarts the timer of a session whose client reconnects; for the leader. See {@link SessionExpiry#renewUnlessEnding}. */
    public boolean renewUnlessEnding(long session, long attachment) {
        return lifetimes.expiry().renewUnlessEnding(session, attachment, server.now);
    }

    @Override
    public void endOfBatch() {
        connections.replies().endOfBatch();
        handshake.early().endOfBatch();
        leases.endOfBatch();
        budget.endOfBatch();
        connections.backpressure().resume();
    }

    @Override
    public long deadline() {
        return Math.min(
                Math.min(
                        Math.min(lifetimes.deadline(), leases.deadline()),
                        handshake.early().deadline()),
                connections.backpressure().isDue() || clients.watches().hasLeftovers()
                        ? server.now
                        : budget.deadline(server.now));
    }
}
