package synod.service.flow;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.ClientNames;
import synod.service.zookeeper.access.RateLimit;
import synod.service.zookeeper.tree.LimitPaths;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Identity;

/** The limits that the znodes below {@code /synod/limits} contain, and the budgets that are in use on this server. */
final class LimitTable {
    private static final String DEFAULT = "default ";
    private static final LimitMeasure[] MEASURES = LimitMeasure.values();

    private final Tree tree;
    private final Znode znode = new Znode();
    private @Nullable RateLimit ofEach;
    private final TreeMap<String, RateLimit> principals = new TreeMap<>();
    private final Map<Bytes, LimitedClient> subtrees = new LinkedHashMap<>();
    private final Map<String, LimitBudget> budgets = new LinkedHashMap<>();
    private double share = 1;

    // The counts of the budgets that were removed.
    private long earlierAsked;
    private long earlierExceeded;

    LimitTable(Tree tree) {
        this.tree = tree;
    }

    /** Reads all limits again. The caller then assigns the budgets of all clients again. Budgets with the same name keep their state. */
    void load(long now) {
        ofEach = limit(LimitPaths.DEFAULT);
        principals.clear();
        for (String name : children(LimitPaths.PRINCIPALS)) {
            RateLimit limit = limit(below(LimitPaths.PRINCIPALS, name));
            Bytes principal = LimitPaths.decode(bytes(name));
            if (limit != null && principal != null) {
                principals.put(text(principal), limit);
            }
        }
        subtrees.values().forEach(LimitedClient::release);
        subtrees.clear();
        for (String name : children(LimitPaths.SUBTREES)) {
            RateLimit limit = limit(below(LimitPaths.SUBTREES, name));
            Bytes decoded = LimitPaths.decode(bytes(name));
            Bytes path = decoded == null ? null : LimitPaths.subtreeOf(decoded);
            if (limit != null && path != null) {
                LimitedClient subtree = new LimitedClient(List.of());
                add(subtree, text(path), LimitMeasure.REQUESTS, limit, now);
                add(subtree, text(path), LimitMeasure.BYTES, limit, now);
                subtrees.put(path, subtree);
            }
        }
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

    boolean hasSubtrees() {
        return !subtrees.isEmpty();
    }

    /** Returns the name of a principal, as in the names of znodes but without codes. */
    static String name(Identity principal) {
        return text(principal.scheme()) + ":" + text(principal.id());
    }

    /** Returns the share of a principal on a busy server. */
    int weight(Identity principal) {
        if (principals.isEmpty()) {
            return 1;
        }
        String name = name(principal);
        RateLimit own = principals.getOrDefault(name, principals.get(ClientNames.withoutHash(name)));
        return own == null ? 1 : own.weight();
    }

    /** Sets the part of all rates that a new budget gets. */
    void share(double newShare) {
        share = newShare;
    }

    /**
     * Gives a client its budgets. The limits of all its identities apply, so no login escapes an earlier limit. A field of such a limit
     * replaces that of the default limit. Otherwise the default applies to the login and to the address, because any client can log in
     * with a new digest user.
     */
    void assign(LimitedClient client, long now) {
        client.release();
        TreeSet<String> own = new TreeSet<>();
        String address = null;
        String login = null;
        for (String name : client.names) {
            address = name.startsWith(ClientNames.ADDRESS) ? name : address;
            login = ClientNames.isLogin(name) ? name : login;
            own.add(name);
            own.add(ClientNames.withoutHash(name));
        }
        for (LimitMeasure measure : MEASURES) {
            boolean hasAddressLimit = false;
            boolean hasLoginLimit = false;
            for (String name : own) {
                RateLimit limit = principals.get(name);
                // A dry run must not change what the client may do.
                if (limit != null && add(client, name, measure, limit, now) && !limit.isDryRun()) {
                    hasAddressLimit |= name.equals(address);
                    hasLoginLimit |= !name.equals(address);
                }
            }
            if (ofEach != null && !hasLoginLimit && login != null) {
                add(client, DEFAULT + login, measure, ofEach, now);
            }
            if (ofEach != null && !hasLoginLimit && !hasAddressLimit && address != null) {
                add(client, DEFAULT + address, measure, ofEach, now);
            }
        }
    }

    /** Adds the budget for one field of a limit. Returns false if the limit does not set the field. */
    private boolean add(LimitedClient client, String owner, LimitMeasure measure, RateLimit limit, long now) {
        if (measure.of(limit) == 0) {
            return false;
        }
        String name = measure.budgetName(owner);
        // A user can choose a name that ends like a field, so the key begins with it.
        String key = measure.field() + "=" + owner;
        LimitBudget budget = budgets.get(key);
        if (budget == null) {
            boolean isRate = measure == LimitMeasure.REQUESTS || measure == LimitMeasure.BYTES;
            budget = isRate ? new RateBudget(name, measure, limit, share) : new CountBudget(name, measure, limit);
            budgets.put(key, budget);
        } else if (!budget.limit.equals(limit)) {
            budget.change(limit, now);
        }
        client.add(budget);
        return true;
    }

    /** Adds the budgets of all subtrees that contain a path. */
    void addSubtrees(Bytes path, List<RateBudget> found) {
        for (int end = path.length(); end > 0; end--) {
            LimitedClient subtree =
                    end == path.length() || path.at(end) == '/' ? subtrees.get(path.slice(0, end)) : null;
            if (subtree != null) {
                found.addAll(subtree.rates);
            }
        }
    }

    /**
     * Removes the budgets without users.
     *
     * @param isAll false to keep those that still restrain a client that returns
     */
    void removeIdle(boolean isAll, long now) {
        for (Iterator<LimitBudget> all = budgets.values().iterator(); all.hasNext(); ) {
            LimitBudget budget = all.next();
            if (budget.users == 0 && (isAll || budget.isUnused(now))) {
                all.remove();
                earlierAsked += budget.asked;
                earlierExceeded += budget.exceeded;
            }
        }
    }

    Collection<LimitBudget> budgets() {
        return budgets.values();
    }

    List<RateBudget> rates() {
        List<RateBudget> rates = new ArrayList<>();
        for (LimitBudget budget : budgets.values()) {
            if (budget instanceof RateBudget rate) {
                rates.add(rate);
            }
        }
        return rates;
    }

    /** Returns the use of all budgets. The clients that have left count together, so that short sessions are not invisible. */
    List<AdmissionStats.Usage> usage() {
        List<AdmissionStats.Usage> usage = new ArrayList<>();
        if (earlierAsked > 0) {
            usage.add(new AdmissionStats.Usage(
                    "(earlier clients)", LimitMeasure.REQUESTS, 0, 0, earlierAsked, earlierExceeded, 0));
        }
        budgets.values().forEach(budget -> usage.add(budget.usage()));
        return usage;
    }
}
