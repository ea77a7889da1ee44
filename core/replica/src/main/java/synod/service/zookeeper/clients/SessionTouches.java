package synod.service.zookeeper.clients;

import java.util.ArrayList;
import java.util.List;
import synod.replica.log.CloseReason;
import synod.service.zookeeper.session.AbandonedSessions;

/** Collects the connections whose clients were heard, for the next report to the leader. */
final class SessionTouches {
    private static final long MILLISECOND = 1_000_000L;

    private final ServerContext server;
    private final ClientTable clients;
    private List<ClientState> heard = new ArrayList<>();

    SessionTouches(ServerContext server, ClientTable clients) {
        this.server = server;
        this.clients = clients;
    }

    /** A client was heard. */
    void onHeard(ClientState connection) {
        connection.heardAt = server.now;
        add(connection);
    }

    /**
     * Stands in for a ping, while a client takes its output or its pings are not read.
     *
     * @return false if the connection is closed, see {@link #addUnheard}
     */
    boolean renewAsHeard(ClientState connection) {
        connection.heardAt = server.now;
        return addUnheard(connection);
    }

    /**
     * Keeps the session of a client that waits for this server. Some clients send no ping meanwhile, and the pings of others are not read.
     * But the client may be dead, so after one timeout it has to connect again.
     *
     * @return false if the connection is closed for that
     */
    boolean onWaiting(ClientState connection) {
        if (server.now - connection.heardAt > connection.timeoutMillis * MILLISECOND) {
            clients.close(connection, CloseReason.OVERLOADED);
            return false;
        }
        return addUnheard(connection);
    }

    /**
     * Renews a session on behalf of its client. After a move, that would keep the locks of a client that has died elsewhere. If the client
     * is still here, it connects again.
     *
     * @return false if the connection is closed for that
     */
    boolean addUnheard(ClientState connection) {
        if (connection.hasMoved) {
            clients.close(connection, CloseReason.SESSION_MOVED);
            return false;
        }
        add(connection);
        return true;
    }

    /** Puts a connection into the next report. */
    void add(ClientState connection) {
        if (!connection.touched) {
            connection.touched = true;
            heard.add(connection);
        }
    }

    /** Extends the local sessions, and returns the connections of the others, including those that are closed by now. */
    List<ClientState> take(AbandonedSessions abandoned) {
        List<ClientState> taken = heard;
        heard = new ArrayList<>();
        for (ClientState connection : taken) {
            connection.touched = false;
            if (connection.isLocal) {
                server.locals.touch(connection.session, server.now);
            } else {
                abandoned.onHeard(connection.session, connection.attachment, server.now);
            }
        }
        taken.removeIf(connection -> connection.isLocal);
        return taken;
    }
}
