package synod.service.zookeeper.clients;

import java.util.ArrayList;
import java.util.List;
import synod.replica.log.ClientPort;
import synod.service.zookeeper.ZooKeeperSettings;

/** Counts the unanswered requests, and stops reading connections that have too many. */
final class Backpressure {
    private final ZooKeeperSettings settings;
    private final ClientPort ports;
    private final List<ClientState> stopped = new ArrayList<>();
    private long outstanding;

    Backpressure(ZooKeeperSettings settings, ClientPort ports) {
        this.settings = settings;
        this.ports = ports;
    }

    /** Returns the number of requests that were received and not answered. */
    long outstanding() {
        return outstanding;
    }

    /** Adds to the number of unanswered requests; negative for answered ones. */
    void add(long requests) {
        outstanding += requests;
    }

    /** Stops reading a connection that has too many requests, or any that has one if all connections have too many. */
    void limit(ClientState connection) {
        if (connection.outstanding() >= settings.connectionRequests()
                || (outstanding >= settings.totalRequests() && connection.outstanding() > 0)) {
            stop(connection);
        }
    }

    /** Stops reading a connection. */
    void stop(ClientState connection) {
        if (!connection.readingStopped) {
            connection.readingStopped = true;
            stopped.add(connection);
            ports.setReading(connection.id, false);
        }
    }

    /** Resumes reading connections that are below their limits. */
    void resume() {
        if (stopped.isEmpty()) {
            return;
        }
        boolean room = outstanding < settings.totalRequests();
        stopped.removeIf(connection -> {
            boolean goesOn = !connection.gone
                    && !connection.isHeld
                    && !connection.awaitsRoom
                    && connection.blocked == null
                    && connection.state != ClientState.State.JOINING
                    && connection.state != ClientState.State.LOGGING_IN
                    && connection.state != ClientState.State.CHANGING_MEMBERS
                    && connection.state != ClientState.State.SYNCING
                    && connection.outstanding() * 2 <= settings.connectionRequests()
                    && (room || connection.outstanding() == 0);
            if (goesOn) {
                connection.readingStopped = false;
                ports.setReading(connection.id, true);
            }
            return goesOn || connection.gone;
        });
    }
}
