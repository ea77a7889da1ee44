package synod.server.peers;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes that wait for all peers together, and the parts of messages that have arrived from them. The protocol repeats
 * lost messages, and it cannot wait for one peer. For the event loop only.
 */
public final class PeerBuffers {
    /** Each peer may always have this many waiting bytes, so that heartbeats and votes get through. */
    private static final int RESERVED_BYTES = 64 << 10;

    private final long maxBytes;
    private final BiConsumer<PeerConnection, String> onLimit;
    private final List<PeerConnection> open = new ArrayList<>();
    private final PeerReads reads = new PeerReads();
    private long refusals;

    /** @param onLimit receives the connection that has reached a limit, and the reaction as the start of a log line */
    PeerBuffers(long maxBytes, BiConsumer<PeerConnection, String> onLimit) {
        this.maxBytes = maxBytes;
        this.onLimit = onLimit;
    }

    PeerReads reads() {
        return reads;
    }

    void add(PeerConnection connection) {
        open.add(connection);
    }

    void remove(PeerConnection connection) {
        open.remove(connection);
    }

    /** Returns the number of messages that were dropped and of connections that were closed for lack of room. */
    public long refusals() {
        return refusals;
    }

    /**
     * Returns true if there is room for a message. To make room, it closes the connection of a peer that occupies a quarter
     * of the limit. That is more than the longest request, so this peer is behind by several messages.
     */
    boolean admits(PeerConnection to, int length) {
        if (to.queuedBytes() + length <= RESERVED_BYTES) {
            return true;
        }
        long total = 0;
        PeerConnection slowest = to;
        for (int i = 0; i < open.size(); i++) {
            PeerConnection connection = open.get(i);
            total += connection.queuedBytes();
            slowest = connection.queuedBytes() > slowest.queuedBytes() ? connection : slowest;
        }
        if (total + length <= maxBytes) {
            return true;
        }
        if (slowest.queuedBytes() > maxBytes / 4) {
            close(slowest, "it does not read its messages");
            return slowest != to && admits(to, length);
        }
        refusals++;
        onLimit.accept(to, "delayed a message to the server at {}: other messages still wait for their receivers");
        return false;
    }

    /** Closes the connections that were silent for the longest time in the middle of a message, until the rest fits. */
    void onPartReceived(PeerConnection from) {
        while (from.partialBytes() > RESERVED_BYTES) {
            long total = 0;
            @Nullable PeerConnection stalest = null;
            for (PeerConnection connection : open) {
                total += connection.partialBytes();
                boolean isCause = connection != from && connection.partialBytes() > RESERVED_BYTES;
                if (isCause && (stalest == null || connection.heardAtNanos() - stalest.heardAtNanos() < 0)) {
                    stalest = connection;
                }
            }
            // The array for a message is longer than the part that has arrived.
            if (total <= maxBytes / 2 || stalest == null) {
                return;
            }
            close(stalest, "it does not finish its message");
        }
    }

    private void close(PeerConnection connection, String reason) {
        refusals++;
        remove(connection);
        onLimit.accept(connection, "closed the connection to the server at {}: " + reason);
        connection.drop();
    }
}
