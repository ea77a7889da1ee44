package synod.service.zookeeper;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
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
import synod.service.zookeeper.session.LocalSessions;
import synod.service.zookeeper.session.SessionSecrets;
import synod.service.zookeeper.session.SessionTimers;
import synod.service.zookeeper.tree.Watches;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Reply;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectRequest;

/**
 * The client side of the ZooKeeper service. A frame of a client goes to the handshake, to the logins or to the router, by
 * the state of its connection. Answers are gathered and leave at the end of a batch of inputs, with one write for each
 * connection.
 */
public final class ZooKeeperClients implements ClientSide {
    private static final long MILLISECOND = 1_000_000L;
    private static final int SIGNS_PER_TIMEOUT = 4;

    private final ZooKeeperSettings settings;
    private final ZooKeeperState state;
    private final ClientPort port;
    private final ServerContext server;
    private final Authentication authentication;
    private final Replies replies;
    private final Backpressure backpressure;
    private final ClientTable clients;
    private final LocalSessions locals;
    private final SessionTouches touches;
    private final Logins logins;
    private final ReplyBudget budget;
    private final BlockedRequests blocked;
    private final RequestRouter router;
    private final SessionHandshake handshake;
    private final LeaderDuties duties;
    private final WriteReplies results;

    private @Nullable Reconfigurations reconfigurations;
    private long touchedAtNanos;
    private long leavingAtNanos;
    private long drainNanos = MemberSettings.DEFAULTS.drainNanos();

    /** The number of clients when this server left the ensemble. */
    private int leaving;

    private Consumer<long[]> touched = sessions -> {};

    /**
     * @param locals the sessions that only this server knows
     * @param now monotonic nanoseconds
     */
    public ZooKeeperClients(
            ZooKeeperSettings settings,
            ZooKeeperCommands commands,
            LocalSessions locals,
            SessionSecrets secrets,
            CommandLog log,
            ClientPort connections,
            long now) {
        this.settings = settings;
        this.state = commands.state();
        this.server =
                new ServerContext(new HeldReplies(connections, settings.limits().replyBytes() / 8));
        this.port = server.held;
        this.locals = locals;
        this.server.now = now;
        this.touchedAtNanos = now;
        this.authentication = new Authentication(settings.rules(), settings.limits(), port);
        this.replies = new Replies(port);
        this.backpressure = new Backpressure(settings, port);
        this.clients = new ClientTable(port, replies, backpressure, authentication);
        this.touches = new SessionTouches(locals);
        this.logins = new Logins(settings.rules(), port, authentication, replies, backpressure, clients::close);
        ClientWatches watches = new ClientWatches(
                state.tree(),
                server,
                clients,
                replies,
                state.zxid(),
                settings.sessions().keptChanges());
        Reads reads = new Reads(settings, state.tree(), watches, authentication, port);
        this.budget = new ReplyBudget(settings.limits(), server.held, clients, reads.sizes(), now);
        this.blocked = new BlockedRequests(settings.limits(), log, backpressure, this::onFrame);
        replies.whenWritten(budget::onWritten);
        this.router = new RequestRouter(
                settings,
                state,
                clients,
                locals,
                replies,
                backpressure,
                port,
                log,
                authentication,
                logins,
                reads,
                touches,
                budget,
                blocked,
                this::upgrade);
        this.handshake = new SessionHandshake(
                settings,
                state,
                server,
                clients,
                locals,
                secrets,
                replies,
                backpressure,
                port,
                router,
                log,
                this::takePaused);
        this.duties = new LeaderDuties(settings, state, log, port);
        this.results = new WriteReplies(
                state,
                server,
                clients,
                replies,
                watches,
                router,
                handshake,
                duties.sessions(),
                log,
                port,
                settings.rules().isAudited());
        commands.setResults(results);
        results.whenAccessChanges(this::onAccessChanged);
    }

    /** All clients connect again under the new rules, and every session gets a whole timeout for that. */
    private void onAccessChanged() {
        clients.closeAll(CloseReason.MIRROR);
        if (!state.shipping().isReadOnly() && !settings.sessions().local()) {
            locals.endAll();
        }
        if (server.isLeading) {
            duties.onElected(server.now);
        }
    }

    /** Connects the sources of this ensemble's mirrors. */
    public void syncWith(SourceSyncs sources) {
        router.syncWith(sources, this::takePaused);
    }

    /** Returns the way from the client port to the other services. */
    public ServiceCalls serviceCalls() {
        return router.calls();
    }

    /** Returns the answers that wait for a semi-synchronous mirror. */
    public HeldReplies heldReplies() {
        return server.held;
    }

    /** Registers the receiver of the sessions whose clients were heard; it passes them on to the leader. */
    public void reportTouched(Consumer<long[]> receiver) {
        touched = receiver;
    }

    /** Registers the receiver of events for metrics. */
    public void measureWith(ClientMeter meter) {
        server.meter = meter;
    }

    /** Closes connections until at most this many are left. */
    public void keepAtMost(int connections) {
        clients.closeAbove(connections, CloseReason.NOT_SERVING);
    }

    /** Closes the connections without a session, and those with at most this timeout. Returns true if others are left. */
    public boolean closeSessionsUpTo(long timeoutNanos) {
        clients.closeUpTo(timeoutNanos / MILLISECOND, CloseReason.NOT_SERVING);
        return clients.size() > 0;
    }

    /** Accepts clients that have seen the start of an epoch of ZAB. Leaders of Apache ZooKeeper show it as their last zxid. */
    public void acceptEpochStart(long zxid) {
        server.epochStart = zxid;
    }

    /** Connects the changes of the members, which clients can ask for. */
    public void changeMembersWith(MemberChanges members) {
        drainNanos = members.settings().drainNanos();
        Reconfigurations taker = new Reconfigurations(
                settings.reconfig(),
                state.tree(),
                server,
                clients,
                backpressure,
                touches,
                router,
                members,
                this::takePaused);
        reconfigurations = taker;
        router.onReconfig(taker::take);
    }

    private void upgrade(ClientState connection, Bytes frame) {
        handshake.upgrade(connection, frame);
    }

    @Override
    public void advance(long now, long wallMillis) {
        server.now = now;
        server.wallMillis = wallMillis;
    }

    @Override
    public void onConnected(long connection, Bytes address, List<Identity> proved) {
        clients.add(authentication.begin(connection, address, proved));
    }

    @Override
    public void onGone(long connection) {
        clients.onGone(connection);
    }

    @Override
    public void onRequest(long connection, Bytes request) {
        onFrame(connection, request, false);
    }

    /** A client has sent a request that waited too long before it came here: an operation is refused in its turn. */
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
                case JOINING, LOGGING_IN, CHANGING_MEMBERS, SYNCING -> connection.keep(frame);
                case OPEN -> router.take(connection, frame, isLate);
                case CLOSING -> {
                    // Requests after the end of the session, or after malformed bytes, are not executed.
                }
            }
        } catch (MalformedBytesException e) {
            port.note(new ClientNote.ClientMalformed(id, String.valueOf(e.getMessage())));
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
        if (connection != null) {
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

    @Override
    public void onServing(ServingMode mode) {
        boolean wasReadOnly = server.isReadOnly();
        if (mode == ServingMode.NONE) {
            server.mode = mode;
            clients.closeAll(CloseReason.NOT_SERVING);
        } else if (mode == ServingMode.ALL && wasReadOnly) {
            locals.endTemporary();
            clients.closeAll(CloseReason.READ_ONLY_ENDED);
        } else if (mode == ServingMode.LEAVING) {
            leavingAtNanos = server.now;
            leaving = clients.size();
        }
        server.mode = mode;
    }

    @Override
    public void onLeading(boolean isLeading) {
        server.isLeading = isLeading;
        if (isLeading) {
            duties.onElected(server.now);
        } else {
            duties.onSteppedDown();
        }
    }

    @Override
    public void onTick(boolean isLeaseValid) {
        duties.onTick(
                server.now, server.wallMillis, isLeaseValid && !state.shipping().isReadOnly());
        expireLocals();
        budget.check(server.now, connection -> keepAlive(connection.id));
        budget.serve(router::onRoom);
        blocked.release();
        router.dataLimit().check();
        if (reconfigurations != null) {
            reconfigurations.onTick();
        }
        if (server.mode == ServingMode.LEAVING) {
            // Not all at once: the other servers have to take them.
            long left = Math.max(0, drainNanos - (server.now - leavingAtNanos));
            clients.closeAbove((int) Math.ceil(leaving * (double) left / drainNanos), CloseReason.NOT_SERVING);
        }
        if (server.now - touchedAtNanos >= settings.touchNanos()) {
            touchedAtNanos = server.now;
            long[] sessions = touches.take(server.now);
            if (sessions.length > 0) {
                touched.accept(sessions);
            }
        }
    }

    /** Clients of these sessions were heard; for the leader. */
    public void onTouched(long[] sessions) {
        duties.sessions().onTouched(sessions, server.now);
    }

    /** Ends the local sessions that are silent for too long. Their time stands still while no clients are served. */
    private void expireLocals() {
        locals.run(server.isServing() || server.isReadOnly(), server.now);
        locals.expire(server.now, (session, timeoutMillis, silentMillis) -> {
            port.note(new ClientNote.SessionSilent(session, timeoutMillis, silentMillis));
            ClientState connection = clients.ofSession(session);
            if (connection != null) {
                clients.close(connection, CloseReason.SESSION_EXPIRED);
            }
        });
    }

    @Override
    public void endOfBatch() {
        replies.endOfBatch();
        budget.endOfBatch();
        backpressure.resume();
    }

    @Override
    public long deadline() {
        long due = Math.min(touchedAtNanos + settings.touchNanos(), duties.deadline(server.now));
        due = Math.min(due, blocked.isDue() ? server.now : budget.deadline(server.now));
        return Math.min(due, locals.deadline());
    }

    // For the admission of requests.

    /** Returns a connected client; null if it has disconnected. */
    public @Nullable ClientView client(long connection) {
        return clients.find(connection);
    }

    /** Visits all connected clients. The visitor must not close any. */
    public void forEachClient(Consumer<ClientView> visitor) {
        clients.forEach(visitor);
    }

    /** Returns true if a session has not ended. */
    public boolean isSessionOpen(long session) {
        return locals.contains(session) || state.sessions().contains(session);
    }

    /** Answers a request with an error in its turn. Returns false if the connection waits, and cannot take an answer now. */
    public boolean fail(long id, int xid, ErrorCode error) {
        ClientState connection = clients.find(id);
        if (connection == null || connection.state != ClientState.State.OPEN || connection.blocked != null) {
            return false;
        }
        touches.onHeard(connection);
        router.answerInTurn(connection, xid, new ClientRequest.Refused(Reply.Failed.of(error)));
        backpressure.limit(connection);
        return true;
    }

    /** Returns the number of clients that wait for the log to give them a session. */
    public int joining() {
        return clients.joining();
    }

    /** A client has sent a ping while its earlier requests wait for their admission. */
    public void answerPing(long id) {
        ClientState connection = clients.find(id);
        if (connection != null) {
            touches.onHeard(connection);
            router.answerPing(connection);
        }
    }

    /**
     * Sends a client the answer to a ping that it has not sent. Some clients then send no ping of their own, so the client counts as
     * heard.
     */
    public void keepAlive(long id) {
        ClientState connection = clients.find(id);
        if (connection != null && connection.state == ClientState.State.OPEN) {
            answerPing(id);
        }
    }

    /** Refuses a request in its turn. A client that accepts refusals also gets the time for its retry and the overload step. */
    public void refuse(long id, Bytes request, int retryAfterMillis, int overloadStep) {
        ClientState connection = clients.find(id);
        if (connection != null) {
            connection.retryAfterMillis = retryAfterMillis;
            connection.overloadStep = overloadStep;
            onFrame(id, request, true);
        }
    }

    /**
     * Sends a sign of life to every client that waits for an answer and could lose its patience soon.
     *
     * @param waitedNanos the time for which the oldest write has been in the log
     */
    public void keepWaitingAlive(long waitedNanos) {
        clients.forEachWaiting(connection -> {
            boolean isLong = waitedNanos >= connection.timeoutMillis * MILLISECOND / SIGNS_PER_TIMEOUT;
            if (connection.state == ClientState.State.OPEN && isLong) {
                if (connection.readingStopped) {
                    touches.onHeard(connection);
                }
                router.answerPing(connection);
            }
        });
    }

    /** Lets the timers of sessions run at half speed, or at full speed again. */
    public void stretchSessions(boolean isStretched) {
        duties.sessions().stretch(isStretched, server.now);
    }

    /** Stops or resumes reading from a connection whose requests wait for their admission. */
    public void hold(long id, boolean isHeld) {
        ClientState connection = clients.find(id);
        if (connection != null) {
            connection.isHeld = isHeld;
            if (isHeld) {
                backpressure.stop(connection);
            }
        }
    }

    /** Closes a connection. */
    public void close(long id, CloseReason reason) {
        ClientState connection = clients.find(id);
        if (connection != null) {
            clients.close(connection, reason);
        }
    }

    /** Returns the length of the long replies since the last call in this batch of inputs. */
    public long takeLongReplyBytes() {
        return replies.takeLongBytes();
    }

    /** Limits the number of connections that one batch of inputs writes only watch events to. */
    public void limitEvents(int connections) {
        replies.limitEvents(connections);
    }

    /** Returns true if watch events wait for the next batch of inputs. */
    public boolean hasEvents() {
        return replies.hasEvents();
    }

    /** Registers an action that runs when a limit in the tree has changed. */
    public void onLimitsChanged(Runnable action) {
        results.onLimitsChanged(action);
    }

    // Figures for the operator.

    /** Returns the number of connected clients. */
    public int connectionCount() {
        return clients.size();
    }

    /** Returns the session of a connection; 0 if it has none. */
    public long sessionOf(long connection) {
        ClientState client = clients.find(connection);
        return client == null ? 0 : client.session;
    }

    /** Returns the number of requests that were received and not answered. */
    public long outstanding() {
        return backpressure.outstanding();
    }

    /** Returns the memory that the clients use, with its limits. */
    public ClientMemory memory() {
        return new ClientMemory(
                router.dataLimit().data(),
                router.dataLimit().sessions(),
                new ClientMemory.Use(watches().memoryBytes(), settings.limits().watchBytes()),
                new ClientMemory.Use(port.backlog().bytes(), settings.limits().replyBytes()));
    }

    /** Returns the number of sessions that only this server knows. */
    public int localSessions() {
        return locals.size();
    }

    /** Returns the watches of all clients. They must not be changed. */
    public Watches watches() {
        return clients.watches();
    }

    /** Returns the time at which this server began to lead, in monotonic nanoseconds; 0 if it does not lead. */
    public long leadingSinceNanos() {
        return duties.sessions().leadingSinceNanos();
    }

    /**
     * Visits every session with the time that is left to it, by deadline, if this server leads.
     *
     * @return false, without a visit, if another server leads
     */
    public boolean eachDeadline(SessionTimers.Visitor visitor) {
        return duties.sessions().eachDeadline(visitor);
    }

    /** Visits every session that only this server knows, with the time that is left to it, by deadline. */
    public void eachLocalDeadline(SessionTimers.Visitor visitor) {
        locals.eachByDeadline(visitor);
    }

    /** Returns the state of a session for the operator, as far as this server knows it. */
    public String describeSession(long session) {
        @Nullable ClientState connection = clients.ofSession(session);
        String here = connection == null ? "" : "; its client is connected to this server";
        if (locals.contains(session)) {
            return "open, known only to this server" + here;
        }
        return state.sessions().contains(session)
                ? "open, with a timeout of " + state.sessions().timeoutMillis(session) + " ms" + here
                : "not open, as far as this server knows";
    }
}
