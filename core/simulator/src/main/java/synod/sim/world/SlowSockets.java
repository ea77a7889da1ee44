package synod.sim.world;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import synod.kernel.Bytes;
import synod.replica.log.ReplyBacklog;
import synod.sim.host.SimServer;

/** The sockets of one run of a node whose bytes leave only when their clients read. Other connections take all bytes at once. */
public final class SlowSockets implements ReplyBacklog {
    private static final int HIGH_WATER_BYTES = 1_000;

    private static final class Socket {
        final ArrayDeque<Bytes> unsent = new ArrayDeque<>();
        long bytes;
        long sentBytes;
        boolean isWritable = true;
    }

    private final SimServer node;
    private final Map<Long, Socket> sockets = new TreeMap<>();
    private long bytes;

    public SlowSockets(SimServer node) {
        this.node = node;
    }

    /** The node has written frames to a connection. */
    public void write(long connection, Bytes frames) {
        Socket socket = sockets.computeIfAbsent(connection, id -> new Socket());
        socket.unsent.addLast(frames);
        socket.bytes += frames.length();
        bytes += frames.length();
        socket.isWritable &= socket.bytes <= HIGH_WATER_BYTES;
    }

    /** The client reads the frames of the oldest write. */
    public void read(long connection) {
        Socket socket = sockets.get(connection);
        Bytes frames = socket == null ? null : socket.unsent.pollFirst();
        if (socket != null && frames != null) {
            socket.bytes -= frames.length();
            socket.sentBytes += frames.length();
            bytes -= frames.length();
            if (!socket.isWritable && socket.bytes < HIGH_WATER_BYTES / 2) {
                socket.isWritable = true;
                node.toNode(running -> running.front().clients().onWritable(connection));
            }
        }
    }

    public void close(long connection) {
        Socket socket = sockets.remove(connection);
        bytes -= socket == null ? 0 : socket.bytes;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public long bytes(long connection) {
        Socket socket = sockets.get(connection);
        return socket == null ? 0 : socket.bytes;
    }

    @Override
    public long sentBytes(long connection) {
        Socket socket = sockets.get(connection);
        return socket == null ? 0 : socket.sentBytes;
    }

    @Override
    public boolean isWritable(long connection) {
        Socket socket = sockets.get(connection);
        return socket == null || socket.isWritable;
    }
}
