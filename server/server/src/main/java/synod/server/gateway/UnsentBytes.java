package synod.server.gateway;

import synod.replica.log.ReplyBacklog;

/** The unsent bytes of all connections of a gateway. For the event loop only. */
final class UnsentBytes implements ReplyBacklog {
    private final ConnectionTable connections;
    private long bytes;

    UnsentBytes(ConnectionTable connections) {
        this.connections = connections;
    }

    /** Adds bytes that were written to a connection; negative for bytes that were sent or dropped. */
    void add(long change) {
        bytes += change;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public long bytes(long connection) {
        ClientConnection open = connections.find(connection);
        return open == null ? 0 : open.unsentBytes();
    }

    @Override
    public long sentBytes(long connection) {
        ClientConnection open = connections.find(connection);
        return open == null ? 0 : open.sentBytes();
    }

    @Override
    public boolean isWritable(long connection) {
        ClientConnection open = connections.find(connection);
        return open == null || open.isWritable();
    }
}
