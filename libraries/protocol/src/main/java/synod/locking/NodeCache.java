package synod.locking;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The nodes that the client has read, with those that do not exist. The master tells the client which ones to drop. */
final class NodeCache<N> {
    private static final int MAX_NODES = 5_000;

    /**
     * The result of a read.
     *
     * @param node empty if there is no such node
     */
    record Result<N>(Optional<N> node) {}

    /** The node that was used last is at the end. */
    private final Map<String, Result<N>> nodes = new LinkedHashMap<>(16, 0.75f, true);

    /** Counts the events that can make the reply to an earlier read stale. */
    private long events;

    /** Returns the result of the last read of a node, or null if it is not in the cache. */
    synchronized @Nullable Result<N> find(String path) {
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
    synchronized void add(String path, Optional<N> node, long eventsBefore) {
        if (events == eventsBefore) {
            nodes.put(path, new Result<>(node));
        }
        if (nodes.size() > MAX_NODES) {
            nodes.remove(nodes.keySet().iterator().next());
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
