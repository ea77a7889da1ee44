package synod.cli.locks;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import synod.client.lock.LockList;

/** The clients that wait for locks, and the clients that they wait for. A circle is a deadlock. */
final class WaitForGraph {
    /** A client waits for a lock that another client holds or gets earlier. */
    private record Wait(long waiting, long blocking, String path) {}

    private final LockList list;
    private final Map<Long, List<Wait>> waits = new TreeMap<>();

    private WaitForGraph(LockList list) {
        this.list = list;
    }

    static WaitForGraph of(LockList list) {
        WaitForGraph graph = new WaitForGraph(list);
        for (LockList.Lock lock : list.locks()) {
            List<LockList.Use> earlier = new ArrayList<>(lock.holders());
            for (LockList.Use waiting : lock.queue()) {
                for (LockList.Use use : earlier) {
                    boolean isConflict = !use.isShared() || !waiting.isShared();
                    if (isConflict && !use.isDelayed()) {
                        graph.waits
                                .computeIfAbsent(waiting.session(), key -> new ArrayList<>())
                                .add(new Wait(waiting.session(), use.session(), lock.path()));
                    }
                }
                earlier.add(waiting);
            }
        }
        return graph;
    }

    /** Returns the graph in the language of Graphviz. */
    String dot() {
        StringBuilder text = new StringBuilder("digraph locks {\n");
        Set<Long> clients = new HashSet<>();
        for (List<Wait> ofClient : waits.values()) {
            for (Wait wait : ofClient) {
                for (long client : List.of(wait.waiting(), wait.blocking())) {
                    if (clients.add(client)) {
                        text.append("  ")
                                .append(client)
                                .append(" [label=")
                                .append(quoted(LockText.client(list, client)))
                                .append("];\n");
                    }
                }
                text.append("  ").append(wait.waiting()).append(" -> ").append(wait.blocking());
                text.append(" [label=").append(quoted(wait.path())).append("];\n");
            }
        }
        return text.append("}\n").toString();
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    /** Returns a sentence about a circle, or an empty text if there is none. */
    String deadlockText() {
        Set<Long> finished = new HashSet<>();
        for (long client : waits.keySet()) {
            List<Wait> circle = circle(client, new ArrayList<>(), finished);
            if (!circle.isEmpty()) {
                StringBuilder text = new StringBuilder("\nDeadlock. End one of these clients:\n");
                for (Wait wait : circle) {
                    text.append("  ").append(LockText.client(list, wait.waiting()));
                    text.append(" waits for ").append(wait.path()).append(" of session ");
                    text.append(wait.blocking()).append('\n');
                }
                return text.toString();
            }
        }
        return "";
    }

    /** Returns a circle that a path leads to, or an empty list. */
    private List<Wait> circle(long client, List<Wait> path, Set<Long> finished) {
        for (int i = 0; i < path.size(); i++) {
            if (path.get(i).waiting() == client) {
                return List.copyOf(path.subList(i, path.size()));
            }
        }
        if (finished.contains(client)) {
            return List.of();
        }
        for (Wait wait : waits.getOrDefault(client, List.of())) {
            path.add(wait);
            List<Wait> found = circle(wait.blocking(), path, finished);
            if (!found.isEmpty()) {
                return found;
            }
            path.remove(path.size() - 1);
        }
        finished.add(client);
        return List.of();
    }
}
