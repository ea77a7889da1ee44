package synod.runtime;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.kernel.NodeId;

/**
 * Servers that keep dialling, but whose certificate or principal names the host of no server line. They get no messages. The
 * operator sees them as connected, because {@code member add} waits for that before it lets them in.
 */
final class Applicants {
    private static final int MAX_SERVERS = 64;

    /** Several times the longest pause between two attempts. */
    private static final long KEPT_NANOS = 5_000_000_000L;

    private final Map<NodeId, Long> seenAtNanos = new TreeMap<>();

    void onRefused(NodeId server, long now) {
        if (current(now).size() < MAX_SERVERS || seenAtNanos.containsKey(server)) {
            seenAtNanos.put(server, now);
        }
    }

    /** Returns the servers that have dialled lately, in order of their numbers. */
    List<NodeId> current(long now) {
        seenAtNanos.values().removeIf(seen -> now - seen > KEPT_NANOS);
        return List.copyOf(seenAtNanos.keySet());
    }
}
