package synod.service.zookeeper.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import synod.kernel.LongMap;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.replica.log.ReplyBacklog;
import synod.service.zookeeper.ClientLimit;
import synod.service.zookeeper.ClientNote;

/** Closes the connections with the most unread bytes when all together exceed the limit. {@link ReplyBudget} tries to stay below it. */
final class UnreadReplies {
    private final long limit;
    private final ClientPort port;
    private final ReplyBacklog backlog;
    private final LongMap<ClientState> connections;
    private final List<ClientState> dropped = new ArrayList<>();

    /** @param connections only read */
    UnreadReplies(long limit, ClientPort port, LongMap<ClientState> connections) {
        this.limit = limit;
        this.port = port;
        this.backlog = port.backlog();
        this.connections = connections;
    }

    /** Bytes were written to a connection. */
    void onWritten() {
        if (backlog.bytes() > limit) {
            dropLargest(withBacklog(), limit - limit / 8);
        }
    }

    List<ClientState> withBacklog() {
        List<ClientState> found = new ArrayList<>();
        connections.forEach(connection -> {
            if (!connection.isDropped && backlog.bytes(connection.id) > 0) {
                found.add(connection);
            }
        });
        return found;
    }

    void dropLargest(List<ClientState> candidates, long keptBytes) {
        candidates.sort((one, other) -> Long.compare(backlog.bytes(other.id), backlog.bytes(one.id)));
        for (int i = 0; i < candidates.size() && backlog.bytes() > keptBytes; i++) {
            drop(candidates.get(i));
        }
    }

    /** Frees the memory at once. The watches stay until the end of the batch, because they may be firing now. */
    void drop(ClientState connection) {
        connection.isDropped = true;
        dropped.add(connection);
        port.close(connection.id, CloseReason.NOT_READING);
        port.note(new ClientNote.LimitReached(ClientLimit.UNREAD_REPLIES, connection.address(), limit));
    }

    /** Passes on the connections that were dropped since the last call, also those that are dropped meanwhile. */
    void takeDropped(Consumer<ClientState> receiver) {
        for (int i = 0; i < dropped.size(); i++) {
            receiver.accept(dropped.get(i));
        }
        dropped.clear();
    }
}
