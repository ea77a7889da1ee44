package synod.server.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.replica.log.ReplyBacklog;

/** The unsent bytes of all connections of a gateway. For the event loop only. */
final class UnsentBytes implements ReplyBacklog {
    /** Short parked writes share a buffer of up to this length, because each buffer also needs heap. */
    private static final int SHARED_BYTES = 32 << 10;

    /** The bytes of one connection that wait for a lease. */
    private static final class Parked {
        final ArrayDeque<ByteBuf> buffers = new ArrayDeque<>(1);
        long bytes;
    }

    private final Map<Long, Parked> parked = new HashMap<>();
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
        return open == null ? 0 : open.unsentBytes() + parkedBytes(connection);
    }

    private long parkedBytes(long connection) {
        Parked own = parked.isEmpty() ? null : parked.get(connection);
        return own == null ? 0 : own.bytes;
    }

    @Override
    public boolean park(long connection, byte[] write) {
        ClientConnection open = connections.find(connection);
        // A closed connection drops its replies too.
        if (open != null && open.socket().isOpen()) {
            Parked own = parked.computeIfAbsent(connection, id -> new Parked());
            if (own.buffers.isEmpty() || own.buffers.getLast().readableBytes() + write.length > SHARED_BYTES) {
                own.buffers.addLast(open.socket().buffer(write.length));
            }
            own.buffers.getLast().writeBytes(write);
            own.bytes += write.length;
            bytes += write.length;
        }
        return true;
    }

    @Override
    public byte @Nullable [] unpark(long connection) {
        Parked own = parked.isEmpty() ? null : parked.get(connection);
        if (own == null) {
            return null;
        }
        ByteBuf first = own.buffers.removeFirst();
        byte[] writes = ByteBufUtil.getBytes(first);
        first.release();
        own.bytes -= writes.length;
        bytes -= writes.length;
        if (own.buffers.isEmpty()) {
            parked.remove(connection);
        }
        return writes;
    }

    /** Frees the parked bytes of a connection that is being closed. */
    void dropParked(long connection) {
        Parked own = parked.isEmpty() ? null : parked.remove(connection);
        if (own != null) {
            own.buffers.forEach(ByteBuf::release);
            bytes -= own.bytes;
        }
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
