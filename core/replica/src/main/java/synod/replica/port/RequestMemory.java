package synod.replica.port;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of requests, from their first byte to their reply. For the event loop only.
 *
 * <p>The bytes of a client that must wait stay in its socket. An address may take more memory only while it has less than is still
 * free. So one address gets half of the limit, two get a third each, and some is always left for the next one. A connection with a
 * few small requests never waits.
 *
 * <p>A large frame reserves its whole length before the gateway reads on. Otherwise many half frames could fill the memory, and
 * none could be completed. A large compressed block reserves its plain length in the same way.
 *
 * <p>On a slow link, a long frame holds its reservation for many seconds. Medium frames therefore overtake the long ones, and can
 * exceed the limit by a quarter.
 */
public final class RequestMemory {
    /**
     * The sizes that decide.
     *
     * @param limitBytes the memory for all requests
     * @param maxFrameBytes the maximum length of a frame
     * @param smallBytes a frame, or all requests of a connection, up to this length count as small
     */
    public record Sizes(long limitBytes, int maxFrameBytes, int smallBytes) {
        /** Returns the sizes of a server. */
        public static Sizes of(long limitBytes, int maxFrameBytes) {
            return new Sizes(limitBytes, maxFrameBytes, 16 << 10);
        }
    }

    /** The objects that belong to a request, besides its bytes. */
    private static final int REQUEST_OVERHEAD_BYTES = 64;

    /** While memory is scarce, one read takes at most this fraction of a small frame without a reservation. */
    private static final int SCARCE_READS = 4;

    /** A connection without requests may take memory until its address has this multiple of the free memory. */
    private static final int FIRST_REQUEST_FACTOR = 3;

    /** A medium frame has at most this multiple of a small one, so that it holds its reservation only briefly on a slow link too. */
    private static final int MEDIUM_FACTOR = 8;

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

    /**
     * A frame that waits for a reservation.
     *
     * @param checksBefore the value of {@link #checks} when the wait began
     */
    private record Wait(int length, long ticket, long checksBefore) {}

    private final long limit;
    private final long lastLimit;

    /** An address that has this much memory already leaves as much for the frame of another one. */
    private final long spareBytes;

    /** Any frame fits next to requests of this total, which medium frames can also reach next to long ones that still arrive. */
    private final long floorBytes;

    private final long mediumBytes;
    private final int smallBytes;
    private final PortHost host;
    private final Map<LimitedConnection, Reservation> reserved = new LinkedHashMap<>();

    /** The connections that wait for a reservation, oldest first. */
    private final Map<LimitedConnection, Wait> waiting = new LinkedHashMap<>();

    /** The connections that wait for replies to their earlier requests. */
    private final Set<LimitedConnection> paused = new LinkedHashSet<>();

    /** The compressed bytes that connections hold in addition to their next block. */
    private final Map<LimitedConnection, Integer> held = new LinkedHashMap<>();

    /** Requests in process, and reservations. */
    private long activeBytes;

    /** The starts of frames without a reservation, and all of {@link #held}. */
    private long partialBytes;

    /** True if a frame waits although its address is below its share, or while no memory is free. */
    private boolean isShort;

    /** Orders the beginnings of waits and of reservations. */
    private long tickets;

    /** The number of checks during which frames have waited. */
    private long checks;

    private boolean isChanged;
    private boolean isCheckScheduled;

    RequestMemory(Sizes sizes, PortHost host) {
        this.limit = sizes.limitBytes();
        this.lastLimit = 2 * limit + sizes.maxFrameBytes();
        this.spareBytes = Math.min(sizes.maxFrameBytes(), limit / 3);
        this.smallBytes = sizes.smallBytes();
        this.floorBytes = limit / 4;
        this.mediumBytes = Math.min((long) MEDIUM_FACTOR * smallBytes, floorBytes);
        this.host = host;
    }

    /** Returns the memory of all requests. */
    public long bytes() {
        return activeBytes + partialBytes;
    }

    /** Returns the number of connections that are not read for lack of memory. */
    public int waitingConnections() {
        return waiting.size() + paused.size();
    }

    /** Returns the maximum length of the next read from a connection. */
    public int readBytes(LimitedConnection connection) {
        if (bytes() < limit / 2) {
            return Integer.MAX_VALUE;
        }
        Reservation own = reserved.get(connection);
        return smallBytes / SCARCE_READS + (own == null ? 0 : own.length - own.arrived);
    }

    /** A frame is complete. It counts until {@link #onAnswered}. */
    void onRequest(LimitedConnection connection, int length) {
        // A short frame ends a reservation too if it was in a large block.
        Reservation own = reserved.isEmpty() ? null : reserved.remove(connection);
        add(connection, length + REQUEST_OVERHEAD_BYTES - (own == null ? 0 : own.length));
    }

    void onAnswered(LimitedConnection connection, int length) {
        add(connection, -Math.min(connection.requestBytes, length + REQUEST_OVERHEAD_BYTES));
        isChanged = true;
    }

    private void add(LimitedConnection connection, long bytes) {
        connection.requestBytes += bytes;
        connection.addressMemory.requestBytes += bytes;
        activeBytes += bytes;
    }

    private void setPartial(LimitedConnection connection, int bytes) {
        partialBytes += bytes - connection.partialBytes;
        connection.partialBytes = bytes;
    }

    /**
     * Decides after a read if the connection is read again.
     *
     * @param length the length of the incomplete frame at the end of the read; 0 if there is none
     * @param arrived the bytes of that frame that have arrived
     */
    public void onRead(LimitedConnection connection, int length, int arrived) {
        if (length <= smallBytes) {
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
    public void onBlock(LimitedConnection connection, int length, int arrived, int otherBytes) {
        setHeld(connection, otherBytes);
        Reservation own = reserved.get(connection);
        // The last block may have begun a frame of another length, or this block may reach far beyond its frame.
        if (own != null && (length <= smallBytes || Math.abs(length - own.length) > smallBytes)) {
            reserved.remove(connection);
            add(connection, -own.length);
            isChanged = true;
            own = null;
        }
        onRead(connection, length, own == null ? arrived : Math.min(arrived, own.length));
    }

    private void setHeld(LimitedConnection connection, int bytes) {
        Integer before = bytes == 0 ? held.remove(connection) : held.put(connection, bytes);
        partialBytes += bytes - (before == null ? 0 : before);
    }

    private void onLargeFrame(LimitedConnection connection, int length, int arrived) {
        Reservation own = reserved.get(connection);
        if (own != null) {
            own.arrived = arrived;
            return;
        }
        // Bytes that were read already, such as those of a TLS record, may arrive during a pause.
        paused.remove(connection);
        setPartial(connection, arrived);
        Wait earlier = waiting.get(connection);
        waiting.put(
                connection,
                earlier == null
                        ? new Wait(length, ++tickets, checks)
                        : new Wait(length, earlier.ticket, earlier.checksBefore));
        reserve();
        if (waiting.containsKey(connection)) {
            connection.waitForMemory(true);
            scheduleCheck();
        }
    }

    private boolean isAboveShare(LimitedConnection connection) {
        return connection.requestBytes > smallBytes && connection.addressMemory.requestBytes >= limit - activeBytes;
    }

    /** Reads the connections again that have room now. Call it at the end of a turn. */
    void resume() {
        if (!isChanged || waitingConnections() == 0) {
            return;
        }
        isChanged = false;
        reserve();
        List<LimitedConnection> resumed =
                paused.stream().filter(connection -> !isAboveShare(connection)).toList();
        resumed.forEach(paused::remove);
        resumed.forEach(connection -> connection.waitForMemory(false));
    }

    /** Gives reservations while there is room. */
    private void reserve() {
        isShort = false;
        List<LimitedConnection> resumed = new ArrayList<>();
        Set<AddressMemory> served = new LinkedHashSet<>();
        for (Map.Entry<LimitedConnection, Wait> next = nextToServe(served); next != null; next = nextToServe(served)) {
            LimitedConnection connection = next.getKey();
            int length = next.getValue().length;
            if (connection.addressMemory.requestBytes >= spareBytes && activeBytes + length > limit - spareBytes) {
                // Its shorter frames wait too, or they could keep this one out.
                served.add(connection.addressMemory);
                continue;
            }
            // A frame may be longer than the whole limit.
            if (activeBytes + length > limit && activeBytes > floorBytes) {
                isShort = true;
                break;
            }
            connection.addressMemory.lastTicket = ++tickets;
            grant(connection, length);
            resumed.add(connection);
        }
        if (!waiting.isEmpty()) {
            overtakers().forEach((connection, length) -> {
                grant(connection, length);
                resumed.add(connection);
            });
            // Without free memory, no address is below its share.
            isShort |=
                    activeBytes >= limit && !waiting.keySet().stream().allMatch(LimitedConnection::isPausedByReplica);
        }
        resumed.forEach(connection -> connection.waitForMemory(false));
    }

    private void grant(LimitedConnection connection, int length) {
        waiting.remove(connection);
        Reservation made = new Reservation(length);
        made.arrived = connection.partialBytes;
        setPartial(connection, 0);
        reserved.put(connection, made);
        add(connection, length);
    }

    /**
     * Returns the lengths of the oldest medium frames that fit into {@link #floorBytes}, if long reservations do not count. An address
     * gets about one medium frame of that, so that it keeps out neither other addresses nor its own long frames.
     */
    private Map<LimitedConnection, Integer> overtakers() {
        long room = floorBytes - activeBytes;
        Map<AddressMemory, Long> credit = new LinkedHashMap<>();
        for (Map.Entry<LimitedConnection, Reservation> each : reserved.entrySet()) {
            long length = each.getValue().length;
            if (length > mediumBytes) {
                room += length;
                credit.merge(each.getKey().addressMemory, length, Long::sum);
            }
        }
        // A compressed block may turn out to begin a long frame, which then waits with those bytes.
        room = Math.min(room, lastLimit - floorBytes - bytes());
        Map<LimitedConnection, Integer> lengths = new LinkedHashMap<>();
        for (Map.Entry<LimitedConnection, Wait> each : waiting.entrySet()) {
            AddressMemory address = each.getKey().addressMemory;
            int length = each.getValue().length;
            if (length > mediumBytes || each.getKey().isPausedByReplica()) {
                continue;
            }
            // A frame that does not fit is charged too, so the later ones of its address stay behind it.
            long own = address.requestBytes - credit.merge(address, (long) -length, Long::sum);
            if (own <= mediumBytes + smallBytes) {
                room -= length;
                if (room < 0) {
                    break;
                }
                lengths.put(each.getKey(), length);
            }
        }
        return lengths;
    }

    /**
     * Returns the frame that has waited longest since the last reservation of its address, without addresses that have their share. So
     * addresses take turns, and many stalled frames of one do not keep the others waiting.
     */
    private Map.@Nullable Entry<LimitedConnection, Wait> nextToServe(Set<AddressMemory> served) {
        Map.Entry<LimitedConnection, Wait> next = null;
        long lowest = Long.MAX_VALUE;
        for (Map.Entry<LimitedConnection, Wait> each : waiting.entrySet()) {
            if (each.getValue().ticket >= lowest) {
                break;
            }
            LimitedConnection connection = each.getKey();
            long ticket = Math.max(each.getValue().ticket, connection.addressMemory.lastTicket);
            if (ticket < lowest && isWithinShare(connection) && !served.contains(connection.addressMemory)) {
                lowest = ticket;
                next = each;
            }
        }
        return next;
    }

    private boolean isWithinShare(LimitedConnection connection) {
        long free = limit - activeBytes;
        long own = connection.addressMemory.requestBytes;
        return own < free * (connection.requestBytes == 0 ? FIRST_REQUEST_FACTOR : 1)
                && !connection.isPausedByReplica();
    }

    private void scheduleCheck() {
        if (!isCheckScheduled) {
            isCheckScheduled = true;
            host.runAfter(CHECK_MILLIS, this::check);
        }
    }

    /** Closes the connections that have stopped in the middle of a large frame, if others wait for their memory. */
    private void check() {
        isCheckScheduled = false;
        if (waiting.isEmpty()) {
            return;
        }
        Set<AddressMemory> delayed = new LinkedHashSet<>();
        waiting.keySet().forEach(connection -> delayed.add(connection.addressMemory));
        List<LimitedConnection> stalled = new ArrayList<>();
        reserved.forEach((connection, reservation) -> {
            boolean isRead = !connection.isPausedByReplica() && !connection.isPausedForOutput();
            if (reservation.arrived - reservation.arrivedAtCheck >= smallBytes || !isRead) {
                reservation.arrivedAtCheck = reservation.arrived;
                reservation.stalledChecks = 0;
            } else if (++reservation.stalledChecks >= STALLED_CHECKS
                    && (isShort || delayed.contains(connection.addressMemory))) {
                stalled.add(connection);
            }
        });
        for (LimitedConnection connection : stalled) {
            host.closeForMemory(
                    connection.number(),
                    "it has stopped in the middle of a large request while others wait for memory");
        }
        reserve();
        reportLongWaits();
        scheduleCheck();
    }

    private void reportLongWaits() {
        checks++;
        waiting.forEach((connection, wait) -> {
            if ((checks - wait.checksBefore) % STALLED_CHECKS == 0 && !connection.isPausedByReplica()) {
                host.reportWaitForMemory(connection.number(), wait.length);
            }
        });
    }

    /** The last resort against very many connections that are each below their share. */
    private void closeLargest() {
        List<LimitedConnection> all = new ArrayList<>();
        host.forEachConnection(all::add);
        all.sort(Comparator.comparingLong(
                connection -> -connection.requestBytes - connection.partialBytes - held.getOrDefault(connection, 0)));
        for (Iterator<LimitedConnection> each = all.iterator(); each.hasNext() && bytes() > lastLimit - limit / 4; ) {
            host.closeForMemory(each.next().number(), "its requests use the most memory, and none is left");
        }
    }

    /** A connection is closed. Further calls for it have no effect. */
    public void forget(LimitedConnection connection) {
        reserved.remove(connection);
        waiting.remove(connection);
        paused.remove(connection);
        add(connection, -connection.requestBytes);
        setPartial(connection, 0);
        setHeld(connection, 0);
        isChanged = true;
    }

    /** The replica reads a connection again, which may have waited for a reservation meanwhile. */
    public void onResumedByReplica() {
        isChanged = true;
    }
}
