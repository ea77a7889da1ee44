package synod.service.zookeeper.watch;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.BytesComparator;

/**
 * The set of watched paths. The paths themselves form the chains of the hash tables, because the entries of a map would need a
 * third of a watch's memory.
 *
 * <p>A hash table moves all its entries when it grows, and the event loop waits for that. So the paths are divided among many small
 * tables. A client can choose paths with equal hashes, so a chain has a maximum length, and further paths are in a sorted map.
 */
final class WatchedPaths {
    private static final int TABLE_BITS = 6;
    private static final int MIN_CHAINS = 8;
    private static final int MAX_CHAIN_LENGTH = 12;

    /** An entry of the sorted map, and its key. */
    private static final int OVERFLOW_BYTES = 64;

    private final @Nullable WatchedPath[][] tables = new WatchedPath[1 << TABLE_BITS][MIN_CHAINS];
    private final int[] sizes = new int[1 << TABLE_BITS];
    private final TreeMap<Bytes, WatchedPath> overflow = new TreeMap<>(BytesComparator.BY_BYTES);
    private int size;

    /** Returns the stored path with these bytes, or null. */
    @Nullable
    WatchedPath get(byte[] array, int offset, int length, int hash) {
        @Nullable WatchedPath[] chains = tables[table(hash)];
        for (WatchedPath path = chains[hash & (chains.length - 1)]; path != null; path = path.next) {
            if (path.hash == hash && path.is(array, offset, length)) {
                return path;
            }
        }
        return overflow.isEmpty() ? null : overflow.get(Bytes.wrap(array, offset, length));
    }

    /** Adds a path that is not in the set. */
    void add(WatchedPath path) {
        int table = table(path.hash);
        if (sizes[table] >= tables[table].length / 2 * 3) {
            resize(table, 2 * tables[table].length);
        }
        link(table, path);
        size++;
    }

    private void link(int table, WatchedPath path) {
        @Nullable WatchedPath[] chains = tables[table];
        int chain = path.hash & (chains.length - 1);
        int length = 0;
        for (WatchedPath other = chains[chain]; other != null; other = other.next) {
            length++;
        }
        if (length >= MAX_CHAIN_LENGTH) {
            path.next = null;
            overflow.put(path.path(), path);
        } else {
            path.next = chains[chain];
            chains[chain] = path;
            sizes[table]++;
        }
    }

    /** Removes a path that is in the set. */
    void remove(WatchedPath path) {
        size--;
        int table = table(path.hash);
        @Nullable WatchedPath[] chains = tables[table];
        int chain = path.hash & (chains.length - 1);
        WatchedPath before = null;
        WatchedPath at = chains[chain];
        while (at != null && !at.equals(path)) {
            before = at;
            at = at.next;
        }
        if (at == null) {
            overflow.remove(path.path());
            return;
        }
        if (before == null) {
            chains[chain] = path.next;
        } else {
            before.next = path.next;
        }
        path.next = null;
        if (--sizes[table] < chains.length / 2 && chains.length > MIN_CHAINS) {
            resize(table, chains.length / 2);
        }
    }

    private void resize(int table, int length) {
        @Nullable WatchedPath[] old = tables[table];
        tables[table] = new WatchedPath[length];
        sizes[table] = 0;
        for (WatchedPath first : old) {
            for (WatchedPath path = first; path != null; ) {
                WatchedPath next = path.next;
                link(table, path);
                path = next;
            }
        }
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** Returns the heap that paths with equal hashes need in addition. */
    long overflowBytes() {
        return (long) OVERFLOW_BYTES * overflow.size();
    }

    /**
     * Visits the paths chain by chain. The set may change between two steps. A path that is in it throughout is visited once, or twice if it
     * moves to the sorted map meanwhile.
     */
    final class Cursor {
        private int table;
        private int chain;

        /** The number of chains that the table had at its first step. They divide its paths, whatever its size is now. */
        private int width;

        private Bytes lastOverflow = Bytes.EMPTY;

        /** Returns true if no path is left. */
        boolean step(Consumer<WatchedPath> visitor) {
            if (table == tables.length) {
                Map.Entry<Bytes, WatchedPath> next = overflow.higherEntry(lastOverflow);
                if (next != null) {
                    lastOverflow = next.getKey();
                    visitor.accept(next.getValue());
                }
                return next == null;
            }
            @Nullable WatchedPath[] chains = tables[table];
            width = chain == 0 ? chains.length : width;
            for (int at = chain & (chains.length - 1); at < chains.length; at += width) {
                for (WatchedPath path = chains[at]; path != null; path = path.next) {
                    if ((path.hash & (width - 1)) == chain) {
                        visitor.accept(path);
                    }
                }
            }
            if (++chain == width || sizes[table] == 0) {
                chain = 0;
                table++;
            }
            return false;
        }
    }

    /** Chooses by the high bits, because a table chooses its chain by the low ones. */
    private static int table(int hash) {
        return hash >>> (Integer.SIZE - TABLE_BITS);
    }
}
