package synod.replica.admission;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.tree.Identity;
import synod.tree.LimitPaths;
import synod.tree.RateLimit;
import synod.tree.Tree;
import synod.tree.Znode;

/** The limits that the znodes below {@code /synod/limits} contain, with the part that this server may use. */
final class LimitTable {
    private static final String DEFAULT = "default";

    private final Tree tree;
    private final Znode znode = new Znode();
    private @Nullable RateLimit ofEach;
    private final TreeMap<String, RateLimit> principals = new TreeMap<>();

    /** For lookups only. {@link #subtreesByName} has the same budgets in a fixed order. */
    private final Map<Bytes, RateBudget> subtrees = new LinkedHashMap<>();

    private final TreeMap<String, RateBudget> subtreesByName = new TreeMap<>();
    private double share = 1;

    LimitTable(Tree tree) {
        this.tree = tree;
        load();
    }

    /** Reads all limits again. Budgets with the same name keep their state. */
    void load() {
        ofEach = limit(LimitPaths.DEFAULT);
        principals.clear();
        for (String name : children(LimitPaths.PRINCIPALS)) {
            RateLimit limit = limit(below(LimitPaths.PRINCIPALS, name));
            Bytes principal = LimitPaths.decode(bytes(name));
            if (limit != null && principal != null) {
                principals.put(text(principal), limit);
            }
        }
        TreeMap<String, RateBudget> before = new TreeMap<>(subtreesByName);
        subtrees.clear();
        subtreesByName.clear();
        for (String name : children(LimitPaths.SUBTREES)) {
            RateLimit limit = limit(below(LimitPaths.SUBTREES, name));
            Bytes decoded = LimitPaths.decode(bytes(name));
            Bytes path = decoded == null ? null : LimitPaths.subtreeOf(decoded);
            if (limit != null && path != null) {
                RateBudget budget = budget(before.get(text(path)), text(path), limit);
                subtrees.put(path, budget);
                subtreesByName.put(text(path), budget);
            }
        }
    }

    private RateBudget budget(@Nullable RateBudget before, String name, RateLimit limit) {
        if (before == null) {
            return new RateBudget(name, limit, share);
        }
        before.change(limit);
        return before;
    }

    private @Nullable RateLimit limit(Bytes path) {
        return tree.find(path, znode) ? RateLimit.parse(znode.data()) : null;
    }

    private List<String> children(Bytes parent) {
        List<String> names = new ArrayList<>();
        if (tree.find(parent, znode)) {
            znode.children(
                    (array, offset, length) -> names.add(new String(array, offset, length, StandardCharsets.UTF_8)));
        }
        Collections.sort(names);
        return names;
    }

    private static Bytes below(Bytes parent, String name) {
        return bytes(text(parent) + "/" + name);
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static String text(Bytes bytes) {
        return new String(bytes.array(), bytes.offset(), bytes.length(), StandardCharsets.UTF_8);
    }

    boolean isEmpty() {
        return ofEach == null && principals.isEmpty() && subtrees.isEmpty();
    }

    /** Returns the budgets of the limits for subtrees, by path. */
    Collection<RateBudget> subtreeBudgets() {
        return subtreesByName.values();
    }

    /** Sets the limits and the weight of a flow. Budgets with the same name keep their state. */
    void apply(Flow flow) {
        String name = name(flow.principal);
        RateLimit own = principals.get(name);
        flow.weight = own == null ? 1 : own.weight();
        List<RateBudget> budgets = new ArrayList<>(2);
        if (own != null && own.rate() > 0) {
            budgets.add(budget(find(flow.budgets, name), name, own));
        }
        if (ofEach != null && ofEach.rate() > 0) {
            String shared = DEFAULT + " " + name;
            budgets.add(budget(find(flow.budgets, shared), shared, ofEach));
        }
        flow.budgets = budgets;
    }

    private static @Nullable RateBudget find(List<RateBudget> budgets, String name) {
        for (RateBudget budget : budgets) {
            if (budget.name.equals(name)) {
                return budget;
            }
        }
        return null;
    }

    /** Returns the name of a principal, as in the names of znodes but without codes. */
    static String name(Identity principal) {
        return text(principal.scheme()) + ":" + text(principal.id());
    }

    /** Sets the part of all rates that a new budget gets. */
    void share(double newShare) {
        share = newShare;
    }

    /** Counts a request against its limits, unless one is reached. Returns that limit, or null. */
    @Nullable
    RateBudget count(HeldClient client, Bytes frame, long now) {
        List<RateBudget> budgets = client.flow.budgets;
        if (!subtrees.isEmpty()) {
            List<RateBudget> all = new ArrayList<>(budgets);
            RequestPaths.forEach(frame, (path, type) -> addSubtrees(path, all));
            budgets = all;
        }
        boolean isNew = !client.isCounted;
        client.isCounted = true;
        RateBudget full = null;
        for (int i = 0; i < budgets.size(); i++) {
            RateBudget budget = budgets.get(i);
            budget.asked += isNew ? 1 : 0;
            // A new request must not take the turn of a connection that waits.
            if (full == null && (!budget.allows(now) || (!client.hasWaited && !budget.waiting.isEmpty()))) {
                full = budget;
            }
        }
        for (int i = 0; full == null && i < budgets.size(); i++) {
            budgets.get(i).take(now);
        }
        return full;
    }

    private void addSubtrees(Bytes path, List<RateBudget> budgets) {
        for (int end = path.length(); end > 0; end--) {
            if (end == path.length() || path.at(end) == '/') {
                RateBudget budget = subtrees.get(path.slice(0, end));
                if (budget != null && budget.limit().rate() > 0) {
                    budgets.add(budget);
                }
            }
        }
    }
}
