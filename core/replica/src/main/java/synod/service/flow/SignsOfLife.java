package synod.service.flow;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.LongMap;
import synod.replica.log.ClientPort;
import synod.service.flow.load.FlowSettings;
import synod.service.zookeeper.clients.ClientControl;

/**
 * Keeps the sessions of clients whose requests wait, and lets those of vanished clients expire.
 *
 * <p>The client for C sends no ping while it waits for an answer, and that for Node none while it receives anything. So each answer and
 * each sign of life must renew the session. But that would also keep the session of a client that has vanished. Therefore the server
 * pauses a silent connection if its client is known to send pings while it waits: it sends nothing more until the client is heard.
 */
final class SignsOfLife {
    private static final long MILLISECOND = 1_000_000L;
    private static final int SIGNS_PER_TIMEOUT = 4;

    /** A connection is paused after the time for this many signs without a frame from its client. */
    private static final int SILENT_SIGNS = 3;

    /** A single ping proves nothing: the client may have decided to send it before its first request. */
    private static final int KNOWN_PINGS = 2;

    /** Changes the place of a connection in the queues. */
    interface Actions {
        /** Stops serving a connection until its client is heard. */
        void pause(HeldClient client);

        /** Serves a connection again if it is paused. */
        void resume(HeldClient client);

        /** Closes a connection of which no request has run for a whole timeout. */
        void giveUp(HeldClient client);
    }

    private final FlowSettings settings;
    private final ClientControl clients;
    private final ClientPort port;
    private final Actions actions;
    private long signedNanos;

    SignsOfLife(FlowSettings settings, ClientControl clients, ClientPort port, Actions actions, long now) {
        this.settings = settings;
        this.clients = clients;
        this.port = port;
        this.actions = actions;
        this.signedNanos = now;
    }

    /** Checks the connections whose requests wait for their admission. */
    void scan(LongMap<HeldClient> held, long now) {
        // The actions may remove connections from the map.
        List<HeldClient> waiting = new ArrayList<>();
        held.forEach(client -> {
            if (client.isWaiting && client.view.timeoutMillis() > 0) {
                waiting.add(client);
            }
        });
        for (HeldClient client : waiting) {
            check(client, now);
        }
    }

    private void check(HeldClient client, long now) {
        long timeoutNanos = client.view.timeoutMillis() * MILLISECOND;
        long signNanos = timeoutNanos / SIGNS_PER_TIMEOUT;
        if (!client.view.isRead()) {
            // The pings of this client cannot arrive.
            client.heardNanos = now;
        }
        if (now - client.servedNanos > timeoutNanos) {
            port.note(new AdmissionNote.ClientClosed(
                    client.view.session(), LimitTable.name(client.flow.principal), client.size()));
            actions.giveUp(client);
        } else if (client.pings >= KNOWN_PINGS && now - client.heardNanos >= SILENT_SIGNS * signNanos) {
            actions.pause(client);
        } else {
            if (now - Math.max(client.servedNanos, client.signedNanos) >= signNanos) {
                client.signedNanos = now;
                clients.keepAlive(client.id);
            }
            actions.resume(client);
        }
    }

    /** Sends signs of life to the clients whose writes are in the log, if the oldest write has been there for this long. */
    void onPendingWrites(long pendingNanos, long now) {
        long intervalNanos = SIGNS_PER_TIMEOUT * settings.scanNanos();
        if (pendingNanos >= intervalNanos && now - signedNanos >= intervalNanos) {
            signedNanos = now;
            clients.keepWaitingAlive(pendingNanos);
        }
    }
}
