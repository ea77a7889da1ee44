package synod.server.loop;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Note;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.replica.log.ReplyBacklog;

/** The connections of the clients of all services. ZooKeeper's clients are the main ones, the others are optional. */
final class ServiceClients implements Clients {
    private final Clients zookeeper;
    private final SortedMap<Integer, Clients> others;

    /** @param others the connections of each other service, by the id of the service */
    ServiceClients(Clients zookeeper, SortedMap<Integer, Clients> others) {
        this.zookeeper = zookeeper;
        this.others = new TreeMap<>(others);
    }

    /** Returns the connections of one service's clients, as its client side uses them. */
    ClientPort port(int service, Consumer<Note> notes) {
        Clients clients = others.get(service);
        return new ClientPort() {
            @Override
            public void reply(long connection, byte[] buffer, int offset, int length) {
                present(clients).reply(connection, buffer, offset, length);
            }

            @Override
            public void close(long connection, CloseReason reason) {
                present(clients).close(connection, reason);
            }

            @Override
            public void logIn(long connection, Bytes token) {
                present(clients).logIn(connection, token);
            }

            @Override
            public void setReading(long connection, boolean on) {
                present(clients).setReading(connection, on);
            }

            @Override
            public void note(Note note) {
                notes.accept(note);
            }
        };
    }

    private static Clients present(@Nullable Clients clients) {
        if (clients == null) {
            throw new IllegalStateException("a service without a port has no clients");
        }
        return clients;
    }

    @Override
    public void reply(long connection, byte[] buffer, int offset, int length) {
        zookeeper.reply(connection, buffer, offset, length);
    }

    @Override
    public void close(long connection, CloseReason reason) {
        zookeeper.close(connection, reason);
    }

    @Override
    public void logIn(long connection, Bytes token) {
        zookeeper.logIn(connection, token);
    }

    @Override
    public void setReading(long connection, boolean on) {
        zookeeper.setReading(connection, on);
    }

    @Override
    public void resumeSending(long connection) {
        zookeeper.resumeSending(connection);
    }

    @Override
    public ReplyBacklog backlog() {
        return zookeeper.backlog();
    }

    @Override
    public void closeAll() {
        zookeeper.closeAll();
        others.values().forEach(Clients::closeAll);
    }

    @Override
    public void flushReplies() {
        zookeeper.flushReplies();
    }

    @Override
    public void flush() {
        zookeeper.flush();
        for (Clients clients : others.values()) {
            clients.flush();
        }
    }
}
