package synod.service.zookeeper.clients;

import java.util.ArrayList;
import java.util.List;
import synod.replica.log.CloseReason;

/**
 * Makes clients with random passwords reconnect before a switch to ZAB. The reply to the first reconnect has the password that
 * Apache ZooKeeper computes. The second reconnect proves that the client has stored it. No other frame can prove that, because
 * clients may send requests before they read the reply.
 */
final class PasswordExchange {
    private static final long MAX_INTERVAL_NANOS = 250_000_000L;

    private final ServerContext server;
    private final ClientTable clients;

    /** These connections end one interval after they were found, so that their clients can read the reply. */
    private final List<ClientState> found = new ArrayList<>();

    private long dueAtNanos;

    PasswordExchange(ServerContext server, ClientTable clients) {
        this.server = server;
        this.clients = clients;
        this.dueAtNanos = server.now;
    }

    void onTick() {
        if (!isActive()) {
            found.clear();
        } else if (server.now >= dueAtNanos) {
            dueAtNanos = server.now + Math.min(MAX_INTERVAL_NANOS, server.settings.tickNanos() / 4);
            found.forEach(connection -> clients.close(connection, CloseReason.NEW_PASSWORD));
            found.clear();
            clients.forEachState(connection -> {
                if (connection.session != 0
                        && !server.state.sessions().hash(connection.session).isNone()) {
                    found.add(connection);
                }
            });
        }
    }

    private boolean isActive() {
        return server.state.isReturning() && server.isServing();
    }

    long deadline() {
        return isActive() ? Math.max(server.now, dueAtNanos) : Long.MAX_VALUE;
    }
}
