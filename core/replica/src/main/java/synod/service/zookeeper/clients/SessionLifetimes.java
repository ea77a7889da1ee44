package synod.service.zookeeper.clients;

import synod.replica.log.CloseReason;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.commands.LeaderDuties;
import synod.service.zookeeper.session.SessionExpiry;

/** Measures the timeouts of sessions. Each server ends its own local sessions, and the leader ends those of the ensemble. */
final class SessionLifetimes {
    private final ServerContext server;
    private final ClientTable clients;
    private final LeaderDuties duties;
    private final PasswordExchange passwords;

    SessionLifetimes(ServerContext server, Connections connections) {
        this.server = server;
        this.clients = connections.clients();
        this.duties = new LeaderDuties(server.settings, server.state, server.log, server.held, server.now);
        this.passwords = new PasswordExchange(server, clients);
    }

    /** Returns the timers of the leader. */
    SessionExpiry expiry() {
        return duties.sessions();
    }

    void onLeading(boolean isLeading) {
        if (isLeading) {
            duties.onElected(server.now);
        } else {
            duties.onSteppedDown();
        }
    }

    /** All clients connect again under the new rules, and every session gets a whole timeout for that. */
    void onAccessChanged() {
        clients.closeAll(CloseReason.MIRROR);
        if (!server.state.shipping().isReadOnly() && !server.settings.sessions().local()) {
            server.locals.endAll();
        }
        expiry().abandoned().forgetAll();
        if (server.isLeading) {
            duties.onElected(server.now);
        }
    }

    /** Ends the sessions that are silent for too long. The time of local ones stands still while no clients are served. */
    void expire(boolean isFollowed) {
        duties.onTick(
                server.now,
                server.wallMillis,
                isFollowed && !server.state.shipping().isReadOnly());
        server.locals.run(server.isServing() || server.isReadOnly(), server.now);
        server.locals.expire(server.now, (session, timeoutMillis, silentMillis) -> {
            server.held.note(new ClientNote.SessionSilent(session, timeoutMillis, silentMillis));
            ClientState connection = clients.ofSession(session);
            if (connection != null) {
                clients.close(connection, CloseReason.SESSION_EXPIRED);
            }
        });
        passwords.onTick();
    }

    /** See {@link ZooKeeperClients#endAbandonedSessions}. */
    void endAbandoned(boolean isLeaderWorking) {
        duties.endAbandonedSessions(
                server.now,
                isLeaderWorking
                        && server.isServing()
                        && !server.state.shipping().isReadOnly());
    }

    /** See {@link ZooKeeperClients#expire}. */
    void expireNow(long session) {
        if (server.isLeading && server.state.sessions().contains(session)) {
            duties.expire(session, server.state.sessions().attachment(session));
        }
    }

    long deadline() {
        long due = duties.deadline(server.now);
        return Math.min(due, Math.min(server.locals.deadline(), passwords.deadline()));
    }
}
