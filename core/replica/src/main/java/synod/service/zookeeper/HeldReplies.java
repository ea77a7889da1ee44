package synod.service.zookeeper;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.TreeMap;
import synod.kernel.Bytes;
import synod.kernel.Note;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.replica.log.ReplyBacklog;

/**
 * Holds back the answer to a write until a semi-synchronous mirror has the write. Everything later on the same connection waits
 * behind it, so each client sees the usual order.
 */
public final class HeldReplies implements ClientPort {
    private record Output(long zxid, int bytes, Runnable action) {}

    /** The output of one connection, and the zxid of its last write. */
    private static final class Waiting {
        final ArrayDeque<Output> outputs = new ArrayDeque<>();
        long zxid;
    }

    private final ClientPort port;
    private final long limitBytes;
    private final Runnable afterRelease;
    private final TreeMap<Long, Waiting> waiting = new TreeMap<>();
    private long released = Long.MAX_VALUE;
    private long bytes;

    /**
     * @param limitBytes the bytes that may wait
     * @param afterRelease runs after held output was written to its connections
     */
    public HeldReplies(ClientPort port, long limitBytes, Runnable afterRelease) {
        this.afterRelease = afterRelease;
        this.limitBytes = limitBytes;
        this.port = port;
    }

    /** The next output to a connection contains the answer to a write. */
    public void onWrite(long connection, long zxid) {
        if (zxid > released) {
            waiting.computeIfAbsent(connection, id -> new Waiting()).zxid = zxid;
        }
    }

    /** Sends the answers to the writes up to a zxid, and holds later ones. {@link Long#MAX_VALUE} holds none. */
    public void release(long zxid) {
        if (zxid != released) {
            released = zxid;
            long before = bytes;
            waiting.values().removeIf(this::drain);
            if (bytes < before) {
                afterRelease.run();
            }
        }
    }

    private boolean drain(Waiting connection) {
        while (!connection.outputs.isEmpty() && connection.outputs.getFirst().zxid <= released) {
            Output output = connection.outputs.removeFirst();
            bytes -= output.bytes;
            output.action.run();
        }
        return connection.zxid <= released;
    }

    /** Returns the number of bytes that wait. */
    public long bytes() {
        return bytes;
    }

    /** Returns true if the answers must not wait any longer, because their memory is full. */
    public boolean isFull() {
        return bytes > limitBytes;
    }

    /** Returns true if the next output to a connection would wait. */
    public boolean holds(long connection) {
        return !waiting.isEmpty() && waiting.containsKey(connection);
    }

    /** Returns true if the reply to a read may wait here. Half of the room is for the answers to writes, and for events. */
    public boolean hasRoomFor(long replyBytes) {
        return bytes + replyBytes <= limitBytes / 2;
    }

    @Override
    public ReplyBacklog backlog() {
        return port.backlog();
    }

    @Override
    public void reply(long connection, byte[] buffer, int offset, int length) {
        Waiting held = waiting.isEmpty() ? null : waiting.get(connection);
        if (held == null) {
            port.reply(connection, buffer, offset, length);
        } else {
            byte[] copy = Arrays.copyOfRange(buffer, offset, offset + length);
            bytes += length;
            held.outputs.addLast(new Output(held.zxid, length, () -> port.reply(connection, copy, 0, length)));
        }
    }

    @Override
    public void flushReplies() {
        port.flushReplies();
    }

    @Override
    public void close(long connection, CloseReason reason) {
        Waiting held = waiting.get(connection);
        if (held == null || reason == CloseReason.NOT_READING) {
            port.close(connection, reason);
        } else {
            held.outputs.addLast(new Output(held.zxid, 0, () -> port.close(connection, reason)));
        }
    }

    @Override
    public void logIn(long connection, Bytes token) {
        port.logIn(connection, token);
    }

    @Override
    public void setReading(long connection, boolean on) {
        port.setReading(connection, on);
    }

    @Override
    public void note(Note note) {
        port.note(note);
    }
}
