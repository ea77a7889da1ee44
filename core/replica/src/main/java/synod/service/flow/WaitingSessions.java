package synod.service.flow;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.LongMap;
import synod.replica.log.ClientPort;
import synod.service.flow.load.FlowSettings;
import synod.service.zookeeper.clients.ClientControl;

/**
 * Keeps the sessions and the connections of clients whose requests wait, and lets the sessions of vanished clients expire.
 *
 * <p>Replies to pings keep their order, so only a request that runs keeps its client connected. A connection is therefore overdue
 * well before its client would time out.
 *
 * <p>The client for C sends no ping while it waits for a reply, and that for Node.js none while it receives anything. So the wait itself
 * must renew the session. But that would also keep the session of a client that has vanished. Therefore the server pauses a silent
 * connection if its client is known to send pings while it waits: it sends nothing more until the client is heard.
 */
final class WaitingSessions {
    private static final long MILLISECOND = 1_000_000L;
    private static final int RENEWALS_PER_TIMEOUT = 4;

    /** A client that was idle before its request waits only for a third of its timeout. The reply gets half of that time. */
    private static final int DEADLINES_PER_TIMEOUT = 6;

    /** A connection is paused after the time for this many renewals without a frame from its client. */
    private static final int SILENT_RENEWALS = 3;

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

    /** The connections that were overdue at the last scan, the longest wait first. */
    private final ArrayDeque<HeldClient> overdue = new ArrayDeque<>();

    private long renewedNanos;

    WaitingSessions(FlowSettings settings, ClientControl clients, ClientPort port, Actions actions, long now) {
        this.settings = settings;
        this.clients = clients;
        this.port = port;
        this.actions = actions;
        this.renewedNanos = now;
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
        waiting.removeIf(client -> !isOverdue(client, now));
        waiting.sort(Comparator.comparingLong(client -> client.servedNanos));
        overdue.clear();
        overdue.addAll(waiting);
    }

    private void check(HeldClient client, long now) {
        long timeoutNanos = client.view.timeoutMillis() * MILLISECOND;
        long renewalNanos = timeoutNanos / RENEWALS_PER_TIMEOUT;
        if (!client.view.isRead()) {
            // The pings of this client cannot arrive.
            client.heardNanos = now;
        }
        if (now - client.servedNanos > timeoutNanos) {
            port.note(new AdmissionNote.ClientClosed(
                    client.view.session(), LimitTable.name(client.flow.principal), client.size()));
            actions.giveUp(client);
        } else if (client.pings >= KNOWN_PINGS && now - client.heardNanos >= SILENT_RENEWALS * renewalNanos) {
            actions.pause(client);
        } else {
            if (now - Math.max(client.servedNanos, client.renewedNanos) >= renewalNanos) {
                client.renewedNanos = now;
                clients.keepAlive(client.id);
            }
            actions.resume(client);
        }
    }

    /** A further request would not help a connection whose last one is still unanswered. */
    private boolean isOverdue(HeldClient client, long now) {
        return client.isWaiting
                && !client.isPaused
                && !client.view.isGone()
                && now - client.servedNanos >= client.view.timeoutMillis() * MILLISECOND / DEADLINES_PER_TIMEOUT
                && !clients.hasOpenRequests(client.id);
    }

    /** Returns the next connection that should be served out of turn, or null. Each scan offers a connection once. */
    @Nullable
    HeldClient pollOverdue(long now) {
        HeldClient next = overdue.pollFirst();
        while (next != null && !isOverdue(next, now)) {
            next = overdue.pollFirst();
        }
        return next;
    }

    boolean hasOverdue() {
        return !overdue.isEmpty();
    }

    /** Renews the sessions of the clients whose writes are in the log, if the oldest write has been there for this long. */
    void onPendingWrites(long pendingNanos, long now) {
        long intervalNanos = RENEWALS_PER_TIMEOUT * settings.scanNanos();
        if (pendingNanos >= intervalNanos && now - renewedNanos >= intervalNanos) {
            renewedNanos = now;
            clients.keepWaitingAlive(pendingNanos);
        }
    }
}
