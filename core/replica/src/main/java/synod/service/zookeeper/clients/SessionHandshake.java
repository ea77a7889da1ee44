package synod.service.zookeeper.clients;

import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.replica.log.CommandLog;
import synod.service.mirror.state.MirrorConfig;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.RequestWriter;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.LeaseTimes;
import synod.service.zookeeper.session.LocalSessions;
import synod.service.zookeeper.session.PasswordHash;
import synod.service.zookeeper.session.SessionSecrets;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.session.ZooKeeperPassword;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.ReplyEncoder;

/**
 * Gives each new connection a session: a new one, or the one that the client brings. Sessions of the ensemble are created
 * and attached by the log; local sessions belong to this server alone.
 */
final class SessionHandshake {
    /** Takes the frames that arrived while a connection was waiting for the log. */
    @FunctionalInterface
    interface PausedFrames {
        void take(ClientState connection, ArrayDeque<Bytes> frames);
    }

    private final ZooKeeperSettings settings;
    private final ZooKeeperState state;
    private final ServerContext server;
    private final ClientTable clients;
    private final LocalSessions locals;
    private final SessionSecrets secrets;
    private final Replies replies;
    private final Backpressure backpressure;
    private final ClientPort port;
    private final RequestRouter router;
    private final SessionLeases leases;
    private final CommandLog log;
    private final PausedFrames pausedFrames;
    private final LeaseTimes times;
    private final EarlyAnswers early;

    /** Until this time, a request may have waited in its socket during a pause of this server. */
    private long suspectsUntil = Long.MIN_VALUE;

    private long attachmentsBeforePause;

    SessionHandshake(
            ServerContext server,
            Connections connections,
            SessionSecrets secrets,
            RequestRouter router,
            SessionLeases leases,
            PausedFrames pausedFrames) {
        this.settings = server.settings;
        this.state = server.state;
        this.server = server;
        this.clients = connections.clients();
        this.locals = server.locals;
        this.secrets = secrets;
        this.replies = connections.replies();
        this.backpressure = connections.backpressure();
        this.port = server.held;
        this.router = router;
        this.leases = leases;
        this.times = new LeaseTimes(settings.tickNanos());
        this.log = server.log;
        this.pausedFrames = pausedFrames;
        this.early = new EarlyAnswers(server, connections, this::answerEarly);
    }

    EarlyAnswers early() {
        return early;
    }

    /** Takes a frame of a connection that waits for the log. */
    void takeWhileJoining(ClientState connection, Bytes frame) throws MalformedBytesException {
        if (!early.answersPing(connection, frame)) {
            connection.keep(frame);
            backpressure.stop(connection);
        }
    }

    /** This server has not run for this time. Its reports are due more often, so a long time is a pause. */
    void onIdle(long nanos) {
        if (nanos > times.graceNanos()) {
            attachmentsBeforePause = server.now - nanos < suspectsUntil ? attachmentsBeforePause : state.attachments();
            suspectsUntil = server.now + times.slackNanos();
        }
    }

    /** Then the client has probably given up its request here. If not, it loses one attempt. */
    private boolean hasMovedDuringPause(long session) {
        return server.now < suspectsUntil
                && !hasZab()
                && state.sessions().contains(session)
                && state.sessions().attachment(session) > attachmentsBeforePause;
    }

    /** Takes the first frame of a connection. */
    void greet(ClientState connection, ConnectRequest request) {
        connection.heardAt = server.now;
        boolean mayCatchUp =
                server.isServing() && !hasZab() && !state.shipping().isReadOnly();
        if (isAhead(request) && mayCatchUp && !leases.isTooFarBehindFor(timeoutOf(request))) {
            // If a leader dies just after a reply, no server has that write until the next one is elected. Some clients
            // fail their
            // open requests when all servers have refused them.
            clients.beginJoin(connection);
            connection.attachment = attachmentOf(request.sessionId());
            connection.paused = new PendingRequests.Paused(request, 0, new ArrayDeque<>(0));
            backpressure.stop(connection);
            log.awaitRead(connection.id);
        } else {
            admit(connection, request);
        }
    }

    private boolean isAhead(ConnectRequest request) {
        return request.lastZxidSeen() > Math.max(state.zxid(), server.epochStart);
    }

    /** Returns true if a connection was waiting in {@link #greet} for this server to catch up, and continues with it. */
    boolean onCaughtUp(ClientState connection) {
        PendingRequests.Paused paused = connection.paused;
        ConnectRequest request = paused == null ? null : paused.request();
        if (paused == null || request == null) {
            return false;
        }
        if (attachmentOf(request.sessionId()) != connection.attachment && !isNew(connection)) {
            clients.close(connection, CloseReason.SESSION_MOVED);
            return true;
        }
        connection.attachment = 0;
        connection.paused = null;
        clients.endJoin(connection);
        connection.state = ClientState.State.GREETING;
        admit(connection, request);
        pausedFrames.take(connection, paused.early());
        return true;
    }

    private void admit(ClientState connection, ConnectRequest received) {
        if (state.sessions().isRevoked(received.sessionId())) {
            // No answer yet: a client that hears "expired" counts on the deletion of its ephemeral znodes.
            clients.close(connection, CloseReason.SESSION_REVOKED);
            return;
        }
        // From here on, the request has the password of the session that it will get.
        ConnectRequest request =
                received.sessionId() == 0 && !hasZab() ? received.withPassword(secrets.nextPassword()) : received;
        boolean isReadOnly = request.readOnly() && server.isReadOnly();
        if (!isReadOnly && !server.isServing()) {
            refuseForLag(connection, request, CloseReason.NOT_SERVING);
            return;
        }
        MirrorConfig.Serve serve = state.shipping().serve();
        if (serve == MirrorConfig.Serve.NONE || (serve == MirrorConfig.Serve.READONLY && !request.readOnly())) {
            clients.close(connection, CloseReason.MIRROR);
            return;
        }
        if (isAhead(request)) {
            port.note(new ClientNote.ClientAhead(connection.address(), request.lastZxidSeen(), state.zxid()));
            refuseForLag(connection, request, CloseReason.CLIENT_AHEAD);
            return;
        }
        int timeoutMillis = timeoutOf(request);
        if (!isReadOnly && leases.isTooFarBehindFor(timeoutMillis)) {
            leases.noteLag();
            refuseForLag(connection, request, CloseReason.NOT_SERVING);
            return;
        }
        long session = request.sessionId();
        boolean isLocal = session == 0
                ? isReadOnly || settings.sessions().local() || state.shipping().isReadOnly()
                : locals.contains(session);
        if (session == 0 && !router.dataLimit().admitsSession(isLocal)) {
            refuseForMemory(connection);
        } else if (isLocal) {
            joinLocal(connection, request, timeoutMillis, isReadOnly);
        } else if (isReadOnly) {
            joinReadOnly(connection, request, timeoutMillis);
        } else if (state.shipping().isReadOnly()) {
            joinMirror(connection, request, timeoutMillis);
        } else if (hasMovedDuringPause(session)) {
            clients.close(connection, CloseReason.SESSION_MOVED);
        } else {
            join(connection, request, timeoutMillis);
        }
    }

    private void refuseForLag(ClientState connection, ConnectRequest request, CloseReason reason) {
        // A client can also be ahead of a whole ensemble that was restored. That never ends.
        boolean lags = reason != CloseReason.CLIENT_AHEAD || leases.isTooFarBehindFor(timeoutOf(request));
        if (lags && state.sessions().contains(request.sessionId()) && hasPassword(request)) {
            leases.onRefused(request.sessionId(), request.lastZxidSeen());
        }
        clients.close(connection, reason);
    }

    private int timeoutOf(ConnectRequest request) {
        if (hasZab() && state.sessions().contains(request.sessionId())) {
            // ZAB has no transaction for a new timeout, so the next leader would count with the first one.
            return state.sessions().timeoutMillis(request.sessionId());
        }
        return Math.max(
                settings.minSessionTimeoutMillis(),
                Math.min(settings.maxSessionTimeoutMillis(), request.timeoutMillis()));
    }

    private boolean hasZab() {
        return state.sessions().isZooKeeper();
    }

    /** Closes the connection without an answer, so that its client tries again. */
    void refuseForMemory(ClientState connection) {
        router.dataLimit().onSessionRefused(connection);
        clients.close(connection, CloseReason.TOO_MANY_SESSIONS);
    }

    /** Asks the log for a session of the ensemble, or for the attachment of the client's session to this connection. */
    private void join(ClientState connection, ConnectRequest request, int timeoutMillis) {
        if (request.sessionId() == 0) {
            create(request, timeoutMillis);
        } else {
            attach(connection, request, timeoutMillis);
        }
        leases.onJoining(connection, timeoutMillis);
        await(connection, new PendingRequests.Paused(request, 0, new ArrayDeque<>(0)));
    }

    private void attach(ClientState connection, ConnectRequest request, int timeoutMillis) {
        long session = request.sessionId();
        if (!hasZab()) {
            RequestWriter.moveSession(log.begin(), session, timeoutMillis, hashOf(request), attachmentOf(session));
            if (state.sessions().contains(session) && hasPassword(request)) {
                early.onAttaching(connection, session, timeoutMillis);
            }
            return;
        }
        if (hasPassword(request)) {
            // The leader cannot tell two connections of one server apart, so the older one must send no further write.
            clients.closeOlder(session);
        }
        RequestWriter.attachSession(log.begin(), session, timeoutMillis, passwordOf(request));
    }

    private long attachmentOf(long session) {
        return state.sessions().contains(session) ? state.sessions().attachment(session) : -1;
    }

    /** If another attachment overtakes a new request, this server only lagged a little. An old one may have been given up for it. */
    private boolean isNew(ClientState connection) {
        return server.now - connection.heardAt < times.slackNanos();
    }

    /** The log has not attached a session, because another attachment came first. */
    void onOvertaken(ClientState connection) {
        ConnectRequest request = connection.paused == null ? null : connection.paused.request();
        if (request != null && isNew(connection) && !hasMovedDuringPause(request.sessionId())) {
            attach(connection, request, timeoutOf(request));
            log.submit(connection.id);
        } else {
            clients.close(connection, CloseReason.SESSION_MOVED);
        }
    }

    private void create(ConnectRequest request, int timeoutMillis) {
        if (hasZab()) {
            RequestWriter.createSession(log.begin(), timeoutMillis);
        } else {
            RequestWriter.createSession(log.begin(), timeoutMillis, secrets.range(), hashOf(request));
        }
    }

    private static PasswordHash hashOf(ConnectRequest request) {
        return PasswordHash.of(passwordOf(request));
    }

    private boolean hasPassword(ConnectRequest request) {
        PasswordHash local = locals.hash(request.sessionId());
        return local.isNone()
                ? state.sessions().isPassword(request.sessionId(), hashOf(request))
                : local.matches(hashOf(request));
    }

    /** Returns the password for the reply. Only the request has a random one. */
    private Bytes nextPassword(ConnectRequest request, long session) {
        boolean isInRequest = !locals.hash(session).isNone() || state.sessions().isSecret(session);
        return isInRequest ? passwordOf(request) : state.sessions().password(session);
    }

    private static Bytes passwordOf(ConnectRequest request) {
        // A longer one is wrong, and any client could fill the log with it.
        Bytes password = request.password();
        return password == null || password.length() > Sessions.PASSWORD_SIZE ? Bytes.EMPTY : password;
    }

    /** Nothing of this connection is carried out before the log has answered. */
    private void await(ClientState connection, PendingRequests.Paused paused) {
        clients.beginJoin(connection);
        connection.paused = paused;
        backpressure.stop(connection);
        router.submit(connection);
    }

    private void joinLocal(ClientState connection, ConnectRequest received, int timeoutMillis, boolean isReadOnly) {
        ConnectRequest request = received;
        long session = request.sessionId();
        if (session == 0) {
            session = locals.create(
                    timeoutMillis, isReadOnly, server.now, hasZab() ? PasswordHash.NONE : hashOf(request));
            if (state.isReturning()) {
                // After an upgrade, the switch to ZAB would have to wait for this session.
                request = request.withPassword(ZooKeeperPassword.of(session));
                locals.changePassword(session, hashOf(request));
            }
        } else if (hasPassword(request)) {
            clients.closeOlder(session);
            locals.attach(session, timeoutMillis, server.now);
            if (log.pendingBytes() > 0 && !isReadOnly && !state.shipping().isReadOnly()) {
                awaitEarlierWrites(connection, request, timeoutMillis);
                return;
            }
        } else {
            ReplyEncoder.refusedSession(replies.to(connection), request);
            clients.close(connection, CloseReason.SESSION_REFUSED);
            return;
        }
        connection.isLocal = true;
        open(connection, request, session, timeoutMillis, isReadOnly);
    }

    /**
     * The client of a local session must see the results of its lost writes. The commands of a server keep their order, so the connection
     * waits for one without an effect: the attachment of the session 0, which is refused.
     */
    private void awaitEarlierWrites(ClientState connection, ConnectRequest request, int timeoutMillis) {
        connection.isLocal = true;
        RequestWriter.attachSession(log.begin(), 0, timeoutMillis, Bytes.EMPTY);
        await(connection, new PendingRequests.Paused(request, 0, new ArrayDeque<>(0)));
    }

    /**
     * Lets a client with a session of the ensemble read while there is no leader. If this server does not know the session,
     * the session may still live, and only other servers can tell.
     */
    private void joinReadOnly(ClientState connection, ConnectRequest request, int timeoutMillis) {
        long session = request.sessionId();
        if (state.sessions().contains(session) && hasPassword(request)) {
            clients.closeOlder(session);
            open(connection, request, session, timeoutMillis, true);
        } else {
            clients.close(connection, CloseReason.SESSION_UNKNOWN_HERE);
        }
    }

    /** Lets a client of the source read here. Only the source keeps its session alive, and it may know sessions that have not arrived. */
    private void joinMirror(ClientState connection, ConnectRequest request, int timeoutMillis) {
        long session = request.sessionId();
        if (state.sessions().contains(session) && hasPassword(request)) {
            clients.closeOlder(session);
            connection.isLocal = true;
            open(connection, request, session, timeoutMillis, false);
        } else if (state.sessions().contains(session)
                && state.sessions().hash(session).isNone()) {
            // The source may have a hash, which a mirror drops at feature level 1.
            clients.close(connection, CloseReason.SESSION_UNKNOWN_HERE);
        } else if (state.sessions().wasPassword(session, hashOf(request))) {
            // The session may live at Apache ZooKeeper, whose ids can look like local ones.
            clients.close(connection, CloseReason.SESSION_UNKNOWN_HERE);
        } else if (LocalSessions.isLocalId(session) || state.sessions().wasGiven(session)) {
            ReplyEncoder.refusedSession(replies.to(connection), request);
            clients.close(connection, CloseReason.SESSION_REFUSED);
        } else {
            clients.close(connection, CloseReason.SESSION_UNKNOWN_HERE);
        }
    }

    private void open(
            ClientState connection, ConnectRequest request, long session, int timeoutMillis, boolean isReadOnly) {
        clients.bind(connection, session);
        answer(connection, request, session, timeoutMillis, isReadOnly);
    }

    private void answerEarly(ClientState connection, long session) {
        ConnectRequest request =
                Objects.requireNonNull(Objects.requireNonNull(connection.paused).request());
        clients.beginUnattached(connection, session);
        answer(connection, request, session, timeoutOf(request), false);
    }

    private void answer(
            ClientState connection, ConnectRequest request, long session, int timeoutMillis, boolean isReadOnly) {
        connection.isReadOnly = isReadOnly;
        connection.acceptsReadOnly = request.readOnly();
        connection.timeoutMillis = timeoutMillis;
        connection.pings = new PingPattern(timeoutMillis, times.slackNanos() / 2, server.now);
        connection.mayResume = request.saidReadOnly() || request.sessionId() != 0;
        connection.acceptsRefusals = request.acceptsRefusals();
        connection.codes = KnownCodes.of(request, server.settings.protocol().hasExactCodes());
        if (connection.state != ClientState.State.JOINING) {
            connection.state = ClientState.State.OPEN;
        }
        server.leased.bind(connection);
        Bytes password = nextPassword(request, session);
        if (connection.isLocal) {
            connection.localWrites = new LocalWrites(connection, PasswordHash.of(password));
        }
        ReplyEncoder.connected(replies.to(connection), request, timeoutMillis, session, password, isReadOnly);
    }

    /**
     * Asks the log to make a local session one of the ensemble, because it is about to own a znode.
     *
     * @param frame the request that needs it; it is taken again afterwards
     */
    void upgrade(ClientState connection, Bytes frame) {
        ArrayDeque<Bytes> early = new ArrayDeque<>(1);
        early.addLast(frame);
        PasswordHash hash = locals.hash(connection.session);
        int timeoutMillis = locals.beginUpgrade(connection.session);
        RequestWriter.upgradeSession(router.beginCommand(connection), connection.session, timeoutMillis, hash);
        leases.onJoining(connection, timeoutMillis);
        await(connection, new PendingRequests.Paused(null, 0, early));
    }

    /** The log has created a session for a connection, or attached one to it. */
    void onJoined(@Nullable ClientState connection, long session, int timeoutMillis, long attachment) {
        PendingRequests.Paused paused = connection == null ? null : connection.paused;
        ConnectRequest request = paused == null ? null : paused.request();
        if (connection != null && paused != null && request != null) {
            connection.attachment = attachment;
            leases.onJoined(session);
            if (connection.isUnattached) {
                clients.bind(connection, session);
            } else {
                open(connection, request, session, timeoutMillis, false);
            }
            resume(connection, paused);
        }
    }

    /** The log has refused to attach the session that a client brought. */
    void onRefused(@Nullable ClientState connection) {
        if (connection == null) {
            return;
        }
        ConnectRequest request = connection.paused == null ? null : connection.paused.request();
        if (request != null && connection.isLocal && locals.contains(request.sessionId())) {
            clients.closeOlder(request.sessionId());
            locals.touch(request.sessionId(), server.now);
            onJoined(connection, request.sessionId(), timeoutOf(request), 0);
            return;
        }
        if (request != null && !connection.isUnattached) {
            ReplyEncoder.refusedSession(replies.to(connection), request);
        }
        clients.close(connection, CloseReason.SESSION_REFUSED);
    }

    /** The log has made a local session one of the ensemble. */
    void onUpgraded(@Nullable ClientState connection, long session, int timeoutMillis, long attachment) {
        locals.endUpgrade(session);
        PendingRequests.Paused paused = connection == null ? null : connection.paused;
        if (connection != null && paused != null) {
            connection.isLocal = false;
            connection.localWrites = null;
            connection.attachment = attachment;
            resume(connection, paused);
        }
    }

    /** The log has refused to make a local session one of the ensemble. */
    void onUpgradeRefused(@Nullable ClientState connection, long session) {
        locals.endUpgrade(session);
        if (connection != null) {
            clients.close(connection, CloseReason.SESSION_EXPIRED);
        }
    }

    private void resume(ClientState connection, PendingRequests.Paused paused) {
        connection.paused = null;
        clients.endJoin(connection);
        router.onAnswered(connection);
        pausedFrames.take(connection, paused.early());
    }
}
