package synod.service.zookeeper.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.LongMap;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.service.work.WorkMeter;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.ClientView;
import synod.service.zookeeper.watch.Watches;

/** The connections of this server's clients, by number and by session. */
final class ClientTable {
    private final ClientPort port;
    private final Replies replies;
    private final Backpressure backpressure;
    private final Authentication authentication;
    private final Watches watches = new Watches();
    private final LongMap<ClientState> connections;
    private final LongMap<ClientState> bySession = new LongMap<>();
    private final WorkMeter work;
    private int joining;
    private int unattached;

    ClientTable(ServerContext server, Replies replies, Backpressure backpressure, Authentication authentication) {
        this.connections = server.connections;
        this.work = server.state.tree().work();
        this.authentication = authentication;
        this.port = server.held;
        this.replies = replies;
        this.backpressure = backpressure;
    }

    int size() {
        return connections.size();
    }

    /** Returns the watches of all connections. */
    Watches watches() {
        return watches;
    }

    void add(ClientState connection) {
        connections.put(connection.id, connection);
    }

    /** Returns an open connection, or null. */
    @Nullable
    ClientState find(long id) {
        return connections.find(id);
    }

    /** Returns the connection that serves a session here, or null. */
    @Nullable
    ClientState ofSession(long session) {
        return bySession.find(session);
    }

    /** A connection serves a session from now on. */
    void bind(ClientState connection, long session) {
        connection.session = session;
        bySession.put(session, connection);
    }

    /** Closes the connection that has served a session until now, if there is one. */
    void closeOlder(long session) {
        ClientState older = bySession.find(session);
        if (older != null) {
            close(older, CloseReason.SESSION_MOVED);
        }
    }

    void closeAll(CloseReason reason) {
        closeAbove(0, reason);
    }

    /** Closes connections until only this many are left. */
    void closeAbove(int kept, CloseReason reason) {
        if (connections.size() <= kept) {
            return;
        }
        List<ClientState> all = new ArrayList<>(connections.size());
        connections.forEach(all::add);
        for (ClientState connection : all.subList(kept, all.size())) {
            close(connection, reason);
        }
    }

    /** Closes the connections that pass a test. Returns true if there were any. */
    boolean closeIf(Predicate<ClientState> test, CloseReason reason) {
        List<ClientState> due = matching(test);
        due.forEach(connection -> close(connection, reason));
        return !due.isEmpty();
    }

    /** Returns the connections that pass a test. */
    List<ClientState> matching(Predicate<ClientState> test) {
        List<ClientState> found = new ArrayList<>();
        connections.forEach(connection -> {
            if (test.test(connection)) {
                found.add(connection);
            }
        });
        return found;
    }

    /** Closes a connection after the answers that were written for it. */
    void close(ClientState connection, CloseReason reason) {
        if (connection.gone) {
            return;
        }
        connection.gone = true;
        replies.handOut(connection);
        if (!connection.isDropped) {
            port.close(connection.id, reason);
        }
        noteEnd(connection, reason);
        forget(connection);
    }

    /** The client, or the network, has closed a connection. */
    void onGone(long id) {
        ClientState connection = connections.find(id);
        if (connection != null) {
            noteEnd(connection, null);
            forget(connection);
        }
    }

    private void noteEnd(ClientState connection, @Nullable CloseReason reason) {
        if (connection.session != 0) {
            port.note(new ClientNote.ConnectionEnded(connection.session, reason));
        }
    }

    /** Returns the number of connections whose connect request waits for the log. */
    int joining() {
        return joining;
    }

    /** A connection waits for the log. */
    void beginJoin(ClientState connection) {
        connection.state = ClientState.State.JOINING;
        joining++;
    }

    /** The log has answered a connection that was waiting. */
    void endJoin(ClientState connection) {
        endWait(connection);
        connection.state = ClientState.State.OPEN;
    }

    /** A connection gets its answer before its attachment. The session stays bound to its older connection, which its client may still use. */
    void beginUnattached(ClientState connection, long session) {
        connection.session = session;
        connection.isUnattached = true;
        joining--;
        unattached++;
        // Thousands of attachments can share one slow commit, and must not use up the limit for the requests of other
        // clients.
        backpressure.add(-1);
    }

    /** Returns true if a connection has its answer, and waits for its attachment. */
    boolean hasUnattached() {
        return unattached > 0;
    }

    private void endWait(ClientState connection) {
        if (connection.isUnattached) {
            unattached--;
            backpressure.add(1);
        } else if (connection.state == ClientState.State.JOINING) {
            joining--;
        }
        connection.isUnattached = false;
        connection.reconnect = null;
    }

    /** Visits all connections with their whole state. The visitor must not close any. */
    void forEachState(Consumer<ClientState> visitor) {
        connections.forEach(visitor);
    }

    /** Visits all connections. The visitor must not close any. */
    void forEach(Consumer<ClientView> visitor) {
        connections.forEach(visitor);
    }

    /** Removes a slice of the watches that closed connections have left. */
    void removeLeftoverWatches() {
        if (watches.hasLeftovers()) {
            work.add((long) WorkMeter.LOOKUP * watches.removeLeftovers());
        }
    }

    private void forget(ClientState connection) {
        endWait(connection);
        connection.gone = true;
        connection.state = ClientState.State.CLOSING;
        connection.paused = null;
        connections.remove(connection.id);
        if (connection.session != 0 && bySession.find(connection.session) == connection) {
            bySession.remove(connection.session);
        }
        work.add((long) WorkMeter.LOOKUP * (1 + watches.removeConnection(connection.id)));
        authentication.onGone(connection);
        backpressure.add(-connection.outstanding());
        connection.forgetDeferred();
        connection.out = null;
    }
}
