package synod.replica.admission;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.LongMap;
import synod.kernel.MalformedBytesException;
import synod.replica.log.CloseReason;
import synod.replica.zookeeper.ZooKeeperClients;

/**
 * Paces the clients that connect at once. Clients that reconnect with their session go first. A client waits for its answer
 * instead of being refused, because a refused client comes back at once.
 */
final class ConnectQueue {
    private static final long MILLISECOND = 1_000_000L;
    private static final int ZXID_AND_VERSION = 12;

    /** A client gets its answer within half of its patience. The log needs a part of that time. */
    private static final int WAITING_PERCENT = 45;

    /** A connection that waits, with everything that it has sent. */
    private static final class Newcomer {
        final long id;
        final long untilNanos;
        final List<Bytes> frames = new ArrayList<>(1);
        boolean isGone;

        Newcomer(long id, long untilNanos) {
            this.id = id;
            this.untilNanos = untilNanos;
        }
    }

    private final FlowSettings settings;
    private final ZooKeeperClients clients;
    private final ArrayDeque<Newcomer> renewals = new ArrayDeque<>();
    private final ArrayDeque<Newcomer> others = new ArrayDeque<>();
    private final LongMap<Newcomer> waiting = new LongMap<>();
    private long delayed;
    private long closed;

    ConnectQueue(FlowSettings settings, ZooKeeperClients clients) {
        this.settings = settings;
        this.clients = clients;
    }

    /**
     * Takes the first frame of a connection. Passes it on, or keeps it.
     *
     * @param servers the number of servers among which a client divides its patience
     */
    void take(long id, Bytes frame, long now, int servers, boolean takesNew) {
        ByteReader in = new ByteReader(frame);
        long session = 0;
        long timeoutMillis = 0;
        try {
            in.skip(ZXID_AND_VERSION);
            timeoutMillis = in.readInt();
            session = in.readLong();
        } catch (MalformedBytesException e) {
            // The service closes the connection.
            clients.onRequest(id, frame);
            return;
        }
        boolean isNew = session == 0;
        if (waiting.isEmpty() && clients.joining() < settings.joins() && (takesNew || !isNew)) {
            clients.onRequest(id, frame);
            return;
        }
        long patience = Math.max(1, timeoutMillis) * MILLISECOND * WAITING_PERCENT / (100L * Math.max(1, servers));
        Newcomer newcomer = new Newcomer(id, now + patience);
        newcomer.frames.add(frame);
        waiting.put(id, newcomer);
        (isNew ? others : renewals).addLast(newcomer);
        clients.hold(id, true);
        delayed++;
    }

    /** Keeps a further frame of a connection that waits. Returns false if the connection does not wait here. */
    boolean keep(long id, Bytes frame) {
        Newcomer newcomer = waiting.find(id);
        if (newcomer == null) {
            return false;
        }
        // The gateway has stopped to read, so this is the rest of one read at most.
        newcomer.frames.add(frame);
        return true;
    }

    void onGone(long id) {
        Newcomer newcomer = waiting.remove(id);
        if (newcomer != null) {
            newcomer.isGone = true;
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    int size() {
        return waiting.size();
    }

    /** Lets clients in while there is room, and closes the connections of those that have waited too long. */
    void release(long now, boolean takesNew) {
        while (!waiting.isEmpty()) {
            Newcomer next = next(renewals, now);
            ArrayDeque<Newcomer> from = renewals;
            if (next == null && takesNew) {
                next = next(others, now);
                from = others;
            }
            if (next == null || clients.joining() >= settings.joins()) {
                break;
            }
            from.removeFirst();
            waiting.remove(next.id);
            clients.hold(next.id, false);
            for (Bytes frame : next.frames) {
                clients.onRequest(next.id, frame);
            }
        }
        next(others, now);
    }

    /** Returns the first client that still waits, after it has closed those before it whose time is over. */
    private @Nullable Newcomer next(ArrayDeque<Newcomer> queue, long now) {
        for (Newcomer first = queue.peekFirst(); first != null; first = queue.peekFirst()) {
            if (!first.isGone && first.untilNanos > now) {
                return first;
            }
            queue.removeFirst();
            if (!first.isGone) {
                waiting.remove(first.id);
                clients.close(first.id, CloseReason.OVERLOADED);
                closed++;
            }
        }
        return null;
    }

    /** Returns the number of clients whose connect request had to wait. */
    long delayed() {
        return delayed;
    }

    /** Returns the number of clients that were sent away after they had waited. */
    long closed() {
        return closed;
    }
}
