package synod.service.zookeeper.clients;

import synod.replica.log.CloseReason;
import synod.service.zookeeper.commands.RequestWriter;

/** The actions of an admin on clients and their traces: the end of a session, the move of a connection, and a purge of the history. */
public final class ClientActions {
    private static final long MILLISECOND = 1_000_000L;

    /** A client that has sent something more recently will probably send more, and would lose that with the connection. */
    private static final long IDLE_NANOS = 1_000 * MILLISECOND;

    /** Half of this timeout is enough for the pauses of a client between two servers. */
    private static final int MIN_TIMEOUT_MILLIS = 6_000;

    private final ServerContext server;
    private final ClientTable clients;

    ClientActions(ServerContext server, ClientTable clients) {
        this.server = server;
        this.clients = clients;
    }

    /**
     * Asks the log to revoke a session of the ensemble. Each server then closes and refuses its connections. The session is not cut short,
     * because a server that lags may still renew its lease, and a close can be lost.
     */
    public void revoke(long session) {
        RequestWriter.revokeSession(server.log.begin(), session);
        server.log.submit(0);
    }

    /** Asks the log to purge the history on all servers, including later ones. Needs feature level 7. */
    public void purgeHistory() {
        RequestWriter.purgeHistory(server.log.begin());
        server.log.submit(0);
    }

    /** Returns true if the client of a connection can continue its session at another server. ClickHouse never does. */
    public boolean isMovable(long id) {
        ClientState connection = clients.find(id);
        return connection != null
                && connection.mayResume
                && !connection.isKeeperClient
                && !connection.isLocal
                && !connection.isReadOnly
                && connection.timeoutMillis >= MIN_TIMEOUT_MILLIS;
    }

    /**
     * Closes a connection that is movable and idle, so that its client goes to its next server. The caller must know that no request of
     * it waits before this service.
     *
     * @return true if it was closed
     */
    public boolean move(long id) {
        ClientState connection = clients.find(id);
        if (connection == null || !server.isServing() || !isMovable(id) || !isIdle(connection)) {
            return false;
        }
        clients.close(connection, CloseReason.BALANCED);
        return true;
    }

    private boolean isIdle(ClientState connection) {
        long silentNanos = server.now - connection.heardAt;
        // A client that has missed its ping has too little time left.
        return silentNanos >= IDLE_NANOS
                && silentNanos < connection.timeoutMillis * MILLISECOND / 2
                && connection.state == ClientState.State.OPEN
                && connection.outstanding() == 0
                && !connection.isHeld
                && connection.out == null
                && !server.held.holds(connection.id)
                && !server.leased.holds(connection)
                && server.held.backlog().bytes(connection.id) == 0;
    }
}
