package synod.server.gateway;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * Open connections by number. A number consists of an index into an array and a serial number. A lookup therefore needs
 * no map, and no number is used twice.
 */
final class ConnectionTable {
    private static final int PLACE_BITS = 22;
    private static final int PLACE_MASK = (1 << PLACE_BITS) - 1;

    /** The number of closed connections whose addresses are kept. */
    private static final int CLOSED = 1_024;

    private final long[] closedSessions = new long[CLOSED];
    private final @Nullable Bytes[] closedAddresses = new @Nullable Bytes[CLOSED];
    private int nextClosed;
    private @Nullable ClientConnection[] places = new @Nullable ClientConnection[64];
    private int[] free = new int[64];
    private int freeCount;
    private int used;
    private int size;
    private long serial;

    /** Returns the number for the next connection. The caller must then call {@link #put} with it. */
    long nextNumber() {
        int place;
        if (freeCount > 0) {
            place = free[--freeCount];
        } else {
            place = used++;
            if (place > PLACE_MASK) {
                throw new IllegalStateException("more than " + PLACE_MASK + " connections");
            }
        }
        return ++serial << PLACE_BITS | place;
    }

    void put(long number, ClientConnection connection) {
        int place = (int) number & PLACE_MASK;
        if (place >= places.length) {
            places = Arrays.copyOf(places, Math.max(place + 1, 2 * places.length));
        }
        places[place] = connection;
        size++;
    }

    @Nullable
    ClientConnection find(long number) {
        int place = (int) number & PLACE_MASK;
        ClientConnection found = place < places.length ? places[place] : null;
        return found != null && found.number() == number ? found : null;
    }

    void remove(long number) {
        ClientConnection closed = find(number);
        if (closed == null) {
            return;
        }
        if (closed.stats().session() != 0) {
            closedSessions[nextClosed] = closed.stats().session();
            closedAddresses[nextClosed] = closed.clientAddress().literal();
            nextClosed = (nextClosed + 1) % CLOSED;
        }
        int place = (int) number & PLACE_MASK;
        places[place] = null;
        size--;
        if (freeCount == free.length) {
            free = Arrays.copyOf(free, 2 * freeCount);
        }
        free[freeCount++] = place;
    }

    int size() {
        return size;
    }

    /** Calls {@code visitor} with every connection. The visitor may remove the connection. */
    void forEach(Consumer<ClientConnection> visitor) {
        for (int place = 0; place < used && place < places.length; place++) {
            ClientConnection connection = places[place];
            if (connection != null) {
                visitor.accept(connection);
            }
        }
    }

    /** Returns the number of places, which may be empty. */
    int places() {
        return Math.min(used, places.length);
    }

    @Nullable
    ClientConnection at(int place) {
        return places[place];
    }

    /** Returns the addresses of the sessions whose connections were closed last. */
    Map<Long, Bytes> closedAddresses() {
        Map<Long, Bytes> addresses = new HashMap<>();
        for (int i = 0; i < CLOSED; i++) {
            int at = (nextClosed + i) % CLOSED;
            Bytes address = closedAddresses[at];
            if (address != null) {
                addresses.put(closedSessions[at], address);
            }
        }
        return addresses;
    }
}
