package synod.service.zookeeper.clients;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteWriter;
import synod.replica.log.ClientPort;

/**
 * Collects the frames for each connection, so that a connection is written to once for all requests that were answered
 * in a batch of inputs.
 */
final class Replies {
    private static final int BUFFER_BYTES = 512;
    private static final int LARGEST_KEPT_BUFFER_BYTES = 256 << 10;
    private static final int KEPT_BUFFERS = 64;
    private static final int KEPT_BYTES = 2 << 20;

    /** The events that wait for a later batch have about this length at most, for all connections together. */
    private static final int WAITING_EVENT_BYTES = 2 << 20;

    /** Replies are written before the next one is added if this many connections have one. */
    private static final int ANSWERED_TOGETHER = 128;

    /** After this many answers to writes, the clients get them while the loop applies the next writes. */
    private static final int WRITES_TOGETHER = 48;

    /** Watch events are written before the next change is handled if this many connections have one. */
    private static final int TOLD_TOGETHER = 64;

    /** The frames of a connection are written before the next one is added if they have this many bytes. */
    private static final int GATHERED_BYTES = 64 << 10;

    private final ClientPort ports;
    private final UnreadReplies unread;
    private final List<ClientState> dirty = new ArrayList<>();

    /** Connections that have only watch events. They may be written in a later batch, because nobody waits for them. */
    private final ArrayDeque<ClientState> eventsOnly = new ArrayDeque<>();

    private int eventsAtOnce = Integer.MAX_VALUE;
    private final ArrayDeque<ByteWriter> buffers = new ArrayDeque<>();
    private int keptBytes;
    private long longBytes;
    private int writeAnswers;

    Replies(ClientPort ports, UnreadReplies unread) {
        this.ports = ports;
        this.unread = unread;
    }

    /** Returns the buffer for the next frame of a connection. */
    ByteWriter to(ClientState connection) {
        ByteWriter out = inThisBatch(connection);
        connection.hasUnsentReply = true;
        return out;
    }

    private ByteWriter inThisBatch(ClientState connection) {
        ByteWriter out = connection.out;
        if (out == null) {
            if (dirty.size() >= ANSWERED_TOGETHER) {
                handOut();
            }
            out = begin(connection);
            dirty.add(connection);
        } else if (connection.hasOnlyEvents) {
            // The events must leave before this answer, which may show the changes.
            connection.hasOnlyEvents = false;
            dirty.add(connection);
        }
        return withRoom(connection, out);
    }

    /** Returns the buffer for the answer to a write. It sends many earlier answers first, so that their clients need not wait for the rest. */
    ByteWriter forWrite(ClientState connection) {
        if (writeAnswers >= WRITES_TOGETHER && connection.out == null) {
            handOut();
            ports.flushReplies();
        }
        writeAnswers++;
        return to(connection);
    }

    /** Returns the buffer for a watch event. */
    ByteWriter forEvent(ClientState connection) {
        if (eventsAtOnce == Integer.MAX_VALUE) {
            return inThisBatch(connection);
        }
        ByteWriter out = connection.out;
        if (out == null) {
            out = begin(connection);
            connection.hasOnlyEvents = true;
            eventsOnly.addLast(connection);
        }
        return withRoom(connection, out);
    }

    private ByteWriter begin(ClientState connection) {
        ByteWriter kept = buffers.pollLast();
        ByteWriter out = kept == null ? new ByteWriter(BUFFER_BYTES) : kept;
        keptBytes -= kept == null ? 0 : kept.array().length;
        connection.out = out;
        return out;
    }

    private ByteWriter withRoom(ClientState connection, ByteWriter out) {
        if (out.length() >= GATHERED_BYTES) {
            write(connection, out);
            out.reset();
        }
        return out;
    }

    private void write(ClientState connection, ByteWriter out) {
        if (!connection.isDropped) {
            ports.reply(connection.id, out.array(), 0, out.length());
            unread.onWritten();
        }
    }

    /** Writes the start or the next piece of a long reply, if it has enough bytes. The buffer stays that of the connection. */
    void onPiece(ClientState connection, ByteWriter out) {
        withRoom(connection, out);
    }

    /** A reply was written in pieces. */
    void onPieces(ClientState connection, int replyBytes) {
        handOut(connection);
        connection.largeReplyBytes = replyBytes;
        longBytes += replyBytes;
    }

    /** Writes the frames of a connection if they are long, so that they count as its backlog before the next read is answered. */
    void onAnswered(ClientState connection) {
        ByteWriter out = connection.out;
        if (out != null && out.length() >= GATHERED_BYTES) {
            connection.largeReplyBytes = out.length();
            longBytes += out.length();
            handOut(connection);
        }
    }

    /** Returns the length of the long replies since the last call, or since the last batch of inputs. */
    long takeLongBytes() {
        long bytes = longBytes;
        longBytes = 0;
        return bytes;
    }

    /** An event was added. Writes the frames of its connection if they are long, and all frames if many connections have some. */
    void onEvent(ClientState connection) {
        ByteWriter out = connection.out;
        if (out != null
                && out.length()
                        >= Math.min(GATHERED_BYTES, BUFFER_BYTES + WAITING_EVENT_BYTES / (1 + eventsOnly.size()))) {
            handOut(connection);
        }
        if (dirty.size() >= TOLD_TOGETHER) {
            handOut();
        }
    }

    /** Limits the number of connections that one batch of inputs writes only events to. */
    void limitEvents(int connections) {
        eventsAtOnce = connections;
    }

    /** Returns true if events wait for the next batch. */
    boolean hasEvents() {
        return !eventsOnly.isEmpty();
    }

    /** Ends a batch of inputs: writes all answers, and some of the connections that have only events. */
    void endOfBatch() {
        longBytes = 0;
        handOut();
        for (int i = 0; i < eventsAtOnce && !eventsOnly.isEmpty(); i++) {
            ClientState connection = eventsOnly.removeFirst();
            if (connection.hasOnlyEvents) {
                handOut(connection);
            }
        }
    }

    /** Writes the frames of all connections. */
    void handOut() {
        for (int i = 0; i < dirty.size(); i++) {
            handOut(dirty.get(i));
        }
        dirty.clear();
        writeAnswers = 0;
    }

    /** Writes the frames of one connection. */
    void handOut(ClientState connection) {
        ByteWriter out = connection.out;
        if (out == null) {
            return;
        }
        if (out.length() > 0) {
            write(connection, out);
        }
        connection.out = null;
        connection.hasOnlyEvents = false;
        out.reset();
        int capacity = out.array().length;
        if (buffers.size() < KEPT_BUFFERS
                && capacity <= LARGEST_KEPT_BUFFER_BYTES
                && keptBytes + capacity <= KEPT_BYTES) {
            keptBytes += capacity;
            buffers.addLast(out);
        }
    }
}
