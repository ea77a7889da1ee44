package synod.service.zookeeper.clients;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.log.CloseReason;
import synod.service.zookeeper.ClientView;
import synod.service.zookeeper.session.SessionExpiry;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.watch.Watches;
import synod.tree.ErrorCode;
import synod.tree.Reply;
import synod.wire.zookeeper.ClientRequest;

/** The connections of this server's clients, for the flow control before them: it passes on, delays or refuses their requests. */
public final class ClientControl {
    private static final long MILLISECOND = 1_000_000L;
    private static final int RENEWALS_PER_TIMEOUT = 4;

    private final ZooKeeperClients service;
    private final ServerContext server;
    private final ClientTable clients;
    private final Replies replies;
    private final Backpressure backpressure;
    private final SessionTouches touches;
    private final Keepalives keepalives;
    private final RequestRouter router;
    private final WriteReplies results;
    private final SessionExpiry expiry;

    ClientControl(
            ZooKeeperClients service,
            ServerContext server,
            Connections connections,
            RequestRouter router,
            WriteReplies results,
            SessionExpiry expiry) {
        this.service = service;
        this.server = server;
        this.clients = connections.clients();
        this.replies = connections.replies();
        this.backpressure = connections.backpressure();
        this.touches = connections.touches();
        this.keepalives = new Keepalives(server, connections);
        this.router = router;
        this.results = results;
        this.expiry = expiry;
    }

    /** Passes on a request. */
    public void onRequest(long id, Bytes request) {
        service.onRequest(id, request);
    }

    /** Passes on a request that has waited too long: an operation is refused in order. */
    public void onLateRequest(long id, Bytes request) {
        service.onLateRequest(id, request);
    }

    /** See {@link synod.service.zookeeper.ClientMeter#onLateStart}. */
    public void onLateStart(long id, Bytes request, boolean isRateLimited) {
        server.meter.onLateStart(id, request, isRateLimited);
    }

    /** Returns the znodes. They must not be changed. */
    public Tree tree() {
        return server.state.tree();
    }

    /** Returns true if the server gives all rights to everybody, so that they are no reason for a preference. */
    public boolean isEverybodySuper() {
        return server.settings.rules().skipAcl();
    }

    /** Returns the watches of all clients. They must not be changed. */
    public Watches watches() {
        return clients.watches();
    }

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
        return server.locals.contains(session) || server.state.sessions().contains(session);
    }

    /** Answers a request with an error in order. Returns false if the connection waits, and cannot take an answer now. */
    public boolean fail(long id, int xid, ErrorCode error) {
        ClientState connection = clients.find(id);
        if (connection == null || connection.state != ClientState.State.OPEN || connection.blocked != null) {
            return false;
        }
        touches.onHeard(connection);
        router.answerInOrder(
                connection, xid, new ClientRequest.Refused(Reply.Failed.of(connection.codes.atOwnLimit(error))));
        backpressure.limit(connection);
        return true;
    }

    /** Returns the number of clients that wait for the log to give them a session. */
    public int joining() {
        return clients.joining();
    }

    /** Returns true if a client is connected, but has no {@link ClientView#session} yet. Its requests must wait before this service. */
    public boolean hasUnattached() {
        return clients.hasUnattached();
    }

    /** A ping has arrived behind requests that wait for their admission. It counts now, and is answered after them. */
    public void onWaitingPing(long id) {
        ClientState connection = clients.find(id);
        if (connection != null) {
            touches.onHeard(connection);
            keepalives.send(connection);
        }
    }

    /** Renews the session of a client that waits for this server, see {@link SessionTouches#onWaiting}. */
    public void keepAlive(long id) {
        ClientState connection = clients.find(id);
        if (connection != null && connection.state == ClientState.State.OPEN) {
            touches.onWaiting(connection);
            keepalives.send(connection);
        }
    }

    /** Returns true if a connection has requests that were passed on and are not answered. */
    public boolean hasOpenRequests(long id) {
        ClientState connection = clients.find(id);
        return connection != null && connection.outstanding() > 0;
    }

    /** Refuses a request in order. A client that accepts refusals also gets the time for its retry and the overload step. */
    public void refuse(long id, Bytes request, int retryAfterMillis, int overloadStep) {
        ClientState connection = clients.find(id);
        if (connection != null) {
            connection.retry = new ClientState.Retry(retryAfterMillis, overloadStep);
            onLateRequest(id, request);
        }
    }

    /**
     * Renews the session of every client that may have waited for a reply for a quarter of its timeout.
     *
     * @param waitedNanos the time for which the oldest write has been in the log
     */
    public void keepWaitingAlive(long waitedNanos) {
        clients.matching(connection -> connection.outstanding() > 0
                        && waitedNanos >= connection.timeoutMillis * MILLISECOND / RENEWALS_PER_TIMEOUT)
                .forEach(connection -> keepAlive(connection.id));
    }

    /** Lets the timers of sessions run at half speed, or at full speed again. */
    public void stretchSessions(boolean isStretched) {
        expiry.stretch(isStretched, server.now);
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

    /** Returns true if a limit in the tree has changed since the last call. */
    public boolean takeLimitsChanged() {
        return results.takeLimitsChanged();
    }
}
