package synod.client.lock;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The nodes that the client has read, with those that do not exist. The master tells the client which ones to drop. */
final class NodeCache {
    private static final int MAX_NODES = 5_000;

    /**
     * The result of a read.
     *
     * @param state null if there is no such node
     */
    record Result(@Nullable FileState state) {}

    private final Map<String, Result> nodes = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Result> eldest) {
            return size() > MAX_NODES;
        }
    };

    /** Counts the events that can make the reply to an earlier read stale. */
    private long events;

    /** Returns the result of the last read of a node, or null if it is not in the cache. */
    synchronized @Nullable Result find(String path) {
        return nodes.get(path);
    }

    synchronized long events() {
        return events;
    }

    /**
     * Adds the result of a read.
     *
     * @param eventsBefore the result of {@link #events} before the client sent the request
     */
    synchronized void add(String path, Result result, long eventsBefore) {
        if (events == eventsBefore) {
            nodes.put(path, result);
        }
    }

    synchronized void drop(String path) {
        events++;
        nodes.remove(path);
    }

    synchronized void clear() {
        events++;
        nodes.clear();
    }
}
