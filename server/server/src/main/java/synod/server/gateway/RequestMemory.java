package synod.server.gateway;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Limits the memory of requests, from their first byte to their reply. For the event loop only.
 *
 * <p>The bytes of a client that must wait stay in its socket. An address may take more memory only while it has less than is still
 * free. So one address gets half of the limit, two get a third each, and some is always left for the next one. A connection with a
 * few small requests never waits.
 *
 * <p>A large frame reserves its whole length before the gateway reads on. Otherwise many half frames could fill the memory, and
 * none could be completed. A large compressed block reserves its plain length in the same way.
 */
// Ignore the future of the next check: it ends with the event loop.
@SuppressWarnings("FutureReturnValueIgnored")
final class RequestMemory {
    /** A frame, or all requests of a connection, up to this length count as small. */
    private static final int SMALL_BYTES = 16 << 10;

    /** The objects that belong to a request, besides its bytes. */
    private static final int REQUEST_OVERHEAD_BYTES = 64;

    /** While memory is scarce, one read takes at most this many bytes that have no reservation. */
    private static final int SCARCE_READ_BYTES = 4 << 10;

    /** A connection without requests may take memory until its address has this multiple of the free memory. */
    private static final int FIRST_REQUEST_FACTOR = 3;

    private static final int CHECK_MILLIS = 250;

    /** A reservation ends after this many checks in which its frame has not grown. A pause of the server counts as one. */
    private static final int STALLED_CHECKS = 4;

    /** The room for one large frame. */
    private static final class Reservation {
        final int length;
        int arrived;
        int arrivedAtCheck;
        int stalledChecks;

        Reservation(int length) {
            this.length = length;
        }
    }

    private final long limit;
    private final long lastLimit;
    private final ConnectionTable connections;
    private final ScheduledExecutorService loop;
    private final BiConsumer<ClientConnection, String> close;
    private final Map<ClientConnection, Reservation> reserved = new LinkedHashMap<>();

    /** The connections that wait for a reservation, oldest first, with the lengths of their frames. */
    private final Map<ClientConnection, Integer> waiting = new LinkedHashMap<>();

    /** The connections that wait for replies to their earlier requests. */
    private final Set<ClientConnection> paused = new LinkedHashSet<>();

    /** The compressed bytes that connections hold in addition to their next block. */
    private final Map<ClientConnection, Integer> held = new HashMap<>();

    /** Requests in process, and reservations. */
    private long activeBytes;

    /** The starts of frames without a reservation, and all of {@link #held}. */
    private long partialBytes;

    /** True if a frame waits although its address is below its share. */
    private boolean isShort;

    private boolean isChanged;
    private boolean isCheckScheduled;

    /** @param close closes a connection at once, and logs the reason */
    RequestMemory(
            GatewaySettings settings,
            ConnectionTable connections,
            ScheduledExecutorService loop,
            BiConsumer<ClientConnection, String> close) {
        this.limit = settings.maxOutstandingBytes();
        this.lastLimit = 2 * limit + settings.maxFrameBytes();
        this.connections = connections;
        this.loop = loop;
        this.close = close;
    }

    /** Returns the memory of all requests. */
    long bytes() {
        return activeBytes + partialBytes;
    }

    /** Returns the number of connections that are not read for lack of memory. */
    int waitingConnections() {
        return waiting.size() + paused.size();
    }

    /** Returns the maximum length of the next read from a connection. */
    int readBytes(ClientConnection connection) {
        if (bytes() < limit / 2) {
            return Integer.MAX_VALUE;
        }
        Reservation own = reserved.get(connection);
        return SCARCE_READ_BYTES + (own == null ? 0 : own.length - own.arrived);
    }

    /** A frame is complete. It counts until {@link #onAnswered}. */
    void onRequest(ClientConnection connection, int length) {
        // A short frame ends a reservation too if it was in a large block.
        Reservation own = reserved.isEmpty() ? null : reserved.remove(connection);
        add(connection, length + REQUEST_OVERHEAD_BYTES - (own == null ? 0 : own.length));
    }

    void onAnswered(ClientConnection connection, int length) {
        add(connection, -Math.min(connection.requestBytes, length + REQUEST_OVERHEAD_BYTES));
        isChanged = true;
    }

    private void add(ClientConnection connection, long bytes) {
        connection.requestBytes += bytes;
        connection.clientAddress().requestBytes += bytes;
        activeBytes += bytes;
    }

    private void setPartial(ClientConnection connection, int bytes) {
        partialBytes += bytes - connection.partialBytes;
        connection.partialBytes = bytes;
    }

    /**
     * Decides after a read if the connection is read again.
     *
     * @param length the length of the incomplete frame at the end of the read; 0 if there is none
     * @param arrived the bytes of that frame that have arrived
     */
    void onRead(ClientConnection connection, int length, int arrived) {
        if (length <= SMALL_BYTES) {
            setPartial(connection, length);
            if (!waiting.isEmpty() && waiting.remove(connection) != null) {
                connection.waitForMemory(false);
            }
            if (isAboveShare(connection) && paused.add(connection)) {
                connection.waitForMemory(true);
            }
        } else {
            onLargeFrame(connection, length, arrived);
        }
        if (bytes() > lastLimit) {
            closeLargest();
        }
    }

    /**
     * Decides, as {@link #onRead} does, if a connection with compression may continue with its next block.
     *
     * @param length the memory that the incomplete frame and that block need
     * @param arrived the part of it that is in use
     * @param otherBytes the memory of later blocks
     */
    void onBlock(ClientConnection connection, int length, int arrived, int otherBytes) {
        setHeld(connection, otherBytes);
        Reservation own = reserved.get(connection);
        // The last block may have begun a frame of another length, or this block may reach far beyond its frame.
        if (own != null && (length <= SMALL_BYTES || Math.abs(length - own.length) > SMALL_BYTES)) {
            reserved.remove(connection);
            add(connection, -own.length);
            isChanged = true;
            own = null;
        }
        onRead(connection, length, own == null ? arrived : Math.min(arrived, own.length));
    }

    private void setHeld(ClientConnection connection, int bytes) {
        Integer before = bytes == 0 ? held.remove(connection) : held.put(connection, bytes);
        partialBytes += bytes - (before == null ? 0 : before);
    }

    private void onLargeFrame(ClientConnection connection, int length, int arrived) {
        Reservation own = reserved.get(connection);
        if (own != null) {
            own.arrived = arrived;
            return;
        }
        // Bytes that were read already, such as those of a TLS record, may arrive during a pause.
        paused.remove(connection);
        setPartial(connection, arrived);
        waiting.put(connection, length);
        reserve();
        if (waiting.containsKey(connection)) {
            connection.waitForMemory(true);
            scheduleCheck();
        }
    }

    private boolean isAboveShare(ClientConnection connection) {
        return connection.requestBytes > SMALL_BYTES && connection.clientAddress().requestBytes >= limit - activeBytes;
    }

    /** Reads the connections again that have room now. Call it at the end of a turn. */
    void resume() {
        if (!isChanged || waitingConnections() == 0) {
            return;
        }
        isChanged = false;
        reserve();
        List<ClientConnection> resumed =
                paused.stream().filter(connection -> !isAboveShare(connection)).toList();
        resumed.forEach(paused::remove);
        resumed.forEach(connection -> connection.waitForMemory(false));
    }

    /** Gives reservations in the order of waiting, except to addresses that have their share. */
    private void reserve() {
        isShort = false;
        List<ClientConnection> resumed = new ArrayList<>();
        for (Iterator<Map.Entry<ClientConnection, Integer>> each =
                        waiting.entrySet().iterator();
                each.hasNext(); ) {
            Map.Entry<ClientConnection, Integer> next = each.next();
            ClientConnection connection = next.getKey();
            int length = next.getValue();
            long share = (limit - activeBytes) * (connection.requestBytes == 0 ? FIRST_REQUEST_FACTOR : 1);
            if (connection.clientAddress().requestBytes >= share || connection.isPausedByReplica()) {
                continue;
            }
            // A frame may be longer than the whole limit.
            if (activeBytes + length > limit && activeBytes > limit / 4) {
                isShort = true;
                break;
            }
            each.remove();
            Reservation made = new Reservation(length);
            made.arrived = connection.partialBytes;
            setPartial(connection, 0);
            reserved.put(connection, made);
            add(connection, length);
            resumed.add(connection);
        }
        resumed.forEach(connection -> connection.waitForMemory(false));
    }

    private void scheduleCheck() {
        if (!isCheckScheduled) {
            isCheckScheduled = true;
            loop.schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Closes the connections that have stopped in the middle of a large frame, if others wait for their memory. */
    private void check() {
        isCheckScheduled = false;
        if (waiting.isEmpty()) {
            return;
        }
        Set<ClientAddress> delayed = new HashSet<>();
        waiting.keySet().forEach(connection -> delayed.add(connection.clientAddress()));
        List<ClientConnection> stalled = new ArrayList<>();
        reserved.forEach((connection, reservation) -> {
            boolean isRead = !connection.isPausedByReplica() && connection.isWritable();
            if (reservation.arrived - reservation.arrivedAtCheck >= SMALL_BYTES || !isRead) {
                reservation.arrivedAtCheck = reservation.arrived;
                reservation.stalledChecks = 0;
            } else if (++reservation.stalledChecks >= STALLED_CHECKS
                    && (isShort || delayed.contains(connection.clientAddress()))) {
                stalled.add(connection);
            }
        });
        for (ClientConnection connection : stalled) {
            close.accept(connection, "it has stopped in the middle of a large request while others wait for memory");
        }
        reserve();
        scheduleCheck();
    }

    /** The last resort against very many connections that are each below their share. */
    private void closeLargest() {
        List<ClientConnection> all = new ArrayList<>();
        connections.forEach(all::add);
        all.sort(Comparator.comparingLong(
                connection -> -connection.requestBytes - connection.partialBytes - held.getOrDefault(connection, 0)));
        for (Iterator<ClientConnection> each = all.iterator(); each.hasNext() && bytes() > lastLimit - limit / 4; ) {
            close.accept(each.next(), "its requests use the most memory, and none is left");
        }
    }

    /** A connection is closed. Further calls for it have no effect. */
    void forget(ClientConnection connection) {
        reserved.remove(connection);
        waiting.remove(connection);
        paused.remove(connection);
        add(connection, -connection.requestBytes);
        setPartial(connection, 0);
        setHeld(connection, 0);
        isChanged = true;
    }

    /** The replica reads a connection again, which may have waited for a reservation meanwhile. */
    void onResumedByReplica() {
        isChanged = true;
    }
}
