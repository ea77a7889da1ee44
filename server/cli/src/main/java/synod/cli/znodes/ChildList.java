package synod.cli.znodes;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.tree.Stat;

/** The children of one znode, read page by page. An unsorted list holds one page, and a sorted one all names. */
final class ChildList {
    /** A sorted list of a wider znode holds no Stats, because they need several times the memory of the names. */
    private static final int MAX_WITH_STATS = 20_000;

    /** @param stat null if the list does not know it */
    record Child(String name, @Nullable Stat stat) {}

    /** The names of one page in a single string, which saves two objects for each. No name has a slash. */
    private static final class Run {
        final Map<String, Stat> stats;
        private final String names;
        private int end = -1;
        String name = "";

        Run(List<String> names, Map<String, Stat> stats) {
            this.names = String.join("/", names);
            this.stats = stats;
        }

        /** Moves to the next name. Returns false if there is none. */
        boolean advance() {
            int start = end + 1;
            if (start >= names.length()) {
                return false;
            }
            int slash = names.indexOf('/', start);
            end = slash < 0 ? names.length() : slash;
            name = names.substring(start, end);
            return true;
        }
    }

    private final Client client;
    private final String path;
    private final boolean isSorted;
    private final boolean withStats;
    private final PriorityQueue<Run> runs = new PriorityQueue<>(1, Comparator.comparing(run -> run.name));

    /** The last name of the last page; null if no page follows. */
    private @Nullable String after;

    ChildList(Client client, String path, Call.Page first, boolean isSorted) {
        this.client = client;
        this.path = path;
        this.isSorted = isSorted;
        this.withStats = !isSorted || first.stat().numChildren() <= MAX_WITH_STATS;
        add(first);
    }

    private void add(Call.Page page) {
        after = page.next();
        Run run = new Run(isSorted ? page.names().stream().sorted().toList() : page.names(), page.stats());
        if (run.advance()) {
            runs.add(run);
        }
    }

    /** Returns the next child, or null after the last one. */
    @Nullable
    Child next() throws InterruptedException {
        while (after != null && (isSorted || runs.isEmpty())) {
            try {
                add(client.call(Call.page(path, after, Integer.MAX_VALUE, withStats, false)));
            } catch (ServerErrorException e) {
                if (e.code() != ServerError.NO_NODE) {
                    throw e;
                }
                // The parent was deleted meanwhile, and so were its children.
                after = null;
                runs.clear();
            }
        }
        Run first = runs.poll();
        if (first == null) {
            return null;
        }
        Child child = new Child(first.name, first.stats.get(first.name));
        if (first.advance()) {
            runs.add(first);
        }
        return child;
    }
}
