package synod.server.gateway;

import java.util.ArrayList;
import java.util.List;

/** The connections that have got replies since the last flush. For the event loop only. */
final class PendingFlushes {
    /**
     * With this number of connections to flush, the gateway flushes at once, so that clients can read while others are
     * served.
     */
    private static final int MAX_UNFLUSHED = 128;

    private static final int MAX_UNFLUSHED_BYTES = 4 << 20;

    private List<ClientConnection> unflushed = new ArrayList<>();
    private List<ClientConnection> flushing = new ArrayList<>();
    private long unflushedBytes;

    void add(ClientConnection connection) {
        unflushed.add(connection);
    }

    /** Counts a reply, and flushes if much is waiting. */
    void onReply(int length) {
        unflushedBytes += length;
        if (unflushed.size() >= MAX_UNFLUSHED || unflushedBytes >= MAX_UNFLUSHED_BYTES) {
            flush();
        }
    }

    void flush() {
        // A flush can close a connection and thereby add others to the list. They are flushed in the next turn.
        List<ClientConnection> now = unflushed;
        unflushed = flushing;
        flushing = now;
        unflushedBytes = 0;
        for (ClientConnection connection : now) {
            connection.flush();
        }
        now.clear();
    }
}
