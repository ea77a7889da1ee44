package synod.service.zookeeper.watch;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The set of watched paths. A hash table moves all its entries when it grows, and the event loop waits for that. So the paths are
 * divided among many small tables.
 */
final class WatchedPaths {
    private static final int TABLE_BITS = 6;

    private final List<Map<WatchedPath, WatchedPath>> tables = new ArrayList<>();
    private int size;

    WatchedPaths() {
        for (int i = 0; i < 1 << TABLE_BITS; i++) {
            tables.add(new LinkedHashMap<>());
        }
    }

    /** Returns the stored path that equals the key, or null. */
    @Nullable
    WatchedPath get(WatchedPath key) {
        return table(key).get(key);
    }

    /** Adds a path that is not in the set. */
    void add(WatchedPath path) {
        table(path).put(path, path);
        size++;
    }

    void remove(WatchedPath path) {
        if (table(path).remove(path) != null) {
            size--;
        }
    }

    boolean isEmpty() {
        return size == 0;
    }

    void forEach(Consumer<WatchedPath> visitor) {
        tables.forEach(table -> table.values().forEach(visitor));
    }

    /** Chooses by the high bits, because a table chooses its bucket mostly by the low ones. */
    private Map<WatchedPath, WatchedPath> table(WatchedPath path) {
        return tables.get(path.hashCode() >>> (Integer.SIZE - TABLE_BITS));
    }
}
