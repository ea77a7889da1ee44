package synod.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks whether a history is linearizable. It is if the operations have an order in which each one takes effect
 * between its request and its result, and all results are correct for a single store that runs one operation at a time.
 *
 * <p>Linearizability is local (Herlihy and Wing, 1990, theorem 1), so keys are checked separately. Only keys that occur
 * in the same multi operation are checked together.
 */
public final class Linearizability {
    /** Enough steps for several thousand operations on a key, in nearly all cases. */
    public static final long USUAL_STEPS = 5_000_000;

    private Linearizability() {}

    /**
     * Checks all keys.
     *
     * @param steps maximum number of attempts to apply an operation, in total
     */
    public static Verdict check(History history, long steps) {
        long left = steps;
        for (List<History.Entry> part : parts(history.entries())) {
            LinearizabilitySearch search = new LinearizabilitySearch(part, left);
            Verdict verdict = search.run();
            if (!verdict.isGood()) {
                return verdict;
            }
            left -= search.stepsTaken();
        }
        return new Verdict.Good();
    }

    /** Splits the operations into groups without common keys. */
    private static List<List<History.Entry>> parts(List<History.Entry> entries) {
        Map<String, String> parents = new TreeMap<>();
        for (History.Entry entry : entries) {
            List<String> keys = entry.operation().keys();
            for (String key : keys) {
                parents.put(root(parents, key), root(parents, keys.get(0)));
            }
        }
        Map<String, List<History.Entry>> parts = new TreeMap<>();
        for (History.Entry entry : entries) {
            List<String> keys = entry.operation().keys();
            if (!keys.isEmpty()) {
                parts.computeIfAbsent(root(parents, keys.get(0)), key -> new ArrayList<>())
                        .add(entry);
            }
        }
        return List.copyOf(parts.values());
    }

    private static String root(Map<String, String> parents, String key) {
        String at = key;
        String parent = parents.getOrDefault(at, at);
        while (!parent.equals(at)) {
            at = parent;
            parent = parents.getOrDefault(at, at);
        }
        return at;
    }
}
