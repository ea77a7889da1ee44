package synod.service.zookeeper.restore;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.tree.Acl;

/**
 * The writes that make a subtree equal to saved znodes. A plan depends only on the two states, so a new plan completes an
 * interrupted one.
 *
 * <p>An access list can forbid the writes, for example those of its children. The client then adds an entry for itself, and sets
 * the saved list at the end. That can take away its permission admin, so a phase must begin only after the previous one has
 * succeeded.
 */
public final class RestorePlan {
    /** The most marks in one multi. */
    private static final int MARKS = 500;

    /** The largest gap that single marks close. Each of them is a create and a delete in the log. */
    public static final int MAX_MARKS = 1_000_000;

    /** The kinds of steps, in the order of the phases. */
    public enum Action {
        /** Adds the client to the access list of an existing znode. */
        OPEN,
        DELETE,
        CREATE,
        SET,
        /** Raises the counter for sequential names, see {@link SequenceMark}. */
        SEQUENCE,
        /** Sets the saved access list of a znode that had another one. */
        ACL,
        /** Removes the client from an access list again. */
        CLOSE;

        /** Returns false for a step that leaves no difference at the end. */
        public boolean isShown() {
            return this != OPEN && this != CLOSE;
        }
    }

    /** One change. The znode has the values to write. */
    public record Step(Action action, String path, SavedZnode znode) {}

    /** A znode that the restore leaves as it is, although it differs. */
    public record Kept(String path, String reason) {}

    private final Map<String, SavedZnode> present;
    private final Restorer client;
    private final Map<String, SavedZnode> wanted = new LinkedHashMap<>();
    private final List<String> surplus = new ArrayList<>();

    /** The permissions that the writes need, by the path of the access list. */
    private final Map<String, Integer> needs = new LinkedHashMap<>();

    private final Map<String, Integer> newChildren = new LinkedHashMap<>();
    private final List<Step> opens = new ArrayList<>();
    private final List<Step> writes = new ArrayList<>();
    private final List<Step> sequences = new ArrayList<>();
    private final List<Step> lists = new ArrayList<>();
    private final List<Kept> kept = new ArrayList<>();
    private @Nullable String forbidden;

    /**
     * Compares two states of a subtree. In both, each parent comes before its children.
     *
     * @param deletes true to delete the persistent znodes that were not saved
     */
    public RestorePlan(
            Map<String, SavedZnode> saved, Map<String, SavedZnode> present, boolean deletes, Restorer client) {
        this.present = present;
        this.client = client;
        findWanted(saved);
        if (deletes) {
            findSurplus();
        }
        wanted.forEach((path, znode) -> {
            if (!present.containsKey(path)) {
                need(parentOf(path), Acl.CREATE);
                newChildren.merge(parentOf(path), 1, Integer::sum);
            }
        });
        present.forEach((path, znode) -> {
            if (!wanted.containsKey(path)) {
                open(path, znode, znode.acl());
            }
        });
        surplus.forEach(path -> writes.add(new Step(Action.DELETE, path, Objects.requireNonNull(present.get(path)))));
        wanted.forEach(this::plan);
        writes.sort(Comparator.comparing(Step::action));
        // A closed parent can hide its children from a repetition, so they must be complete before.
        Collections.reverse(lists);
    }

    /** Returns the path of the parent; the root is its own. */
    public static String parentOf(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    private void findWanted(Map<String, SavedZnode> saved) {
        saved.forEach((path, znode) -> {
            SavedZnode now = present.get(path);
            boolean hasParent = wanted.containsKey(parentOf(path)) || !saved.containsKey(parentOf(path));
            if (znode.isEphemeral() || !hasParent) {
                return;
            }
            if (now != null && now.isEphemeral()) {
                kept.add(new Kept(path, "it is ephemeral now, so its saved data and children are not restored"));
            } else {
                wanted.put(path, znode);
            }
        });
    }

    private void findSurplus() {
        List<String> childrenFirst = new ArrayList<>(present.keySet());
        Collections.reverse(childrenFirst);
        Set<String> occupied = new LinkedHashSet<>();
        for (String path : childrenFirst) {
            if (wanted.containsKey(path)) {
                continue;
            }
            if (Objects.requireNonNull(present.get(path)).isEphemeral()) {
                occupied.add(parentOf(path));
            } else if (occupied.contains(path)) {
                occupied.add(parentOf(path));
                kept.add(new Kept(path, "it is newer, but has an ephemeral znode below it"));
            } else {
                surplus.add(path);
                need(parentOf(path), Acl.DELETE);
            }
        }
        // A znode that stays has no saved list, so a repetition could not remove the entry of the client.
        kept.forEach(znode -> requireAll(znode.path, needs.remove(znode.path)));
    }

    private void requireAll(String path, @Nullable Integer permissions) {
        if (permissions != null
                && !mayAll(
                        permissions, Objects.requireNonNull(present.get(path)).acl())) {
            forbidden = path;
        }
    }

    private void need(String path, int permissions) {
        needs.merge(path, permissions, (one, other) -> one | other);
    }

    private boolean mayAll(int permissions, List<Acl> acl) {
        for (int bit = 1; bit <= permissions; bit <<= 1) {
            if ((permissions & bit) != 0 && !client.may(bit, acl)) {
                return false;
            }
        }
        return true;
    }

    private void plan(String path, SavedZnode znode) {
        SavedZnode now = present.get(path);
        int reached = (now == null ? 0 : now.sequence()) + newChildren.getOrDefault(path, 0);
        boolean raises = reached >= 0 && reached < znode.sequence();
        if (raises) {
            need(path, Acl.CREATE | Acl.DELETE | (now == null ? Acl.READ | Acl.ADMIN : 0));
            sequences.add(new Step(Action.SEQUENCE, path, znode));
        }
        if (now == null) {
            boolean isOpened = !mayAll(needs.getOrDefault(path, 0), znode.acl());
            writes.add(new Step(Action.CREATE, path, isOpened ? granted(znode, znode.acl()) : znode));
            if (isOpened) {
                lists.add(new Step(Action.CLOSE, path, znode));
            }
            return;
        }
        if (!Objects.equals(now.data(), znode.data())) {
            need(path, Acl.WRITE);
            writes.add(new Step(Action.SET, path, znode));
        }
        boolean differs = !now.acl().equals(znode.acl());
        if (differs) {
            need(path, Acl.ADMIN);
        }
        if (open(path, znode, now.acl()) || differs) {
            lists.add(new Step(differs ? Action.ACL : Action.CLOSE, path, znode));
        }
    }

    /** Adds the client to the list of an existing znode, if the writes need that and the client may do it. */
    private boolean open(String path, SavedZnode znode, List<Acl> acl) {
        if (mayAll(needs.getOrDefault(path, 0), acl)) {
            return false;
        }
        if (!client.may(Acl.ADMIN, acl)) {
            forbidden = path;
            return false;
        }
        opens.add(new Step(Action.OPEN, path, granted(znode, acl)));
        return true;
    }

    private SavedZnode granted(SavedZnode znode, List<Acl> acl) {
        List<Acl> longer = new ArrayList<>(acl);
        longer.add(client.grant());
        return new SavedZnode(znode.data(), longer, znode.lifetime(), znode.sequence());
    }

    /** Returns the steps in groups. The steps of a group need their order, but not the replies to each other. */
    public List<List<Step>> phases() {
        return List.of(opens, writes, sequences, lists);
    }

    /** Returns the steps that make a difference at the end. */
    public List<Step> changes() {
        return phases().stream()
                .flatMap(List::stream)
                .filter(step -> step.action.isShown())
                .toList();
    }

    /** Returns the znodes that stay different because of ephemeral znodes. */
    public List<Kept> kept() {
        return kept;
    }

    /** Returns a znode of the subtree whose access list forbids a step, and which the client cannot open; null if there is none. */
    public @Nullable String forbidden() {
        return forbidden;
    }

    /**
     * Returns the number of marks for the next multi of a {@link Action#SEQUENCE}; 0 if the counter is high enough, and -1 if it is
     * too far behind.
     *
     * @param isFirst true for the first multi. One mark is enough if the server knows marks
     */
    public static int marks(Step step, int counter, boolean isFirst) {
        int gap = counter < 0 ? 0 : Math.max(0, step.znode.sequence() - counter);
        if (isFirst) {
            return Math.min(1, gap);
        }
        // All marks must fit into a short request, whatever the length of the path is.
        int fitting = Math.max(1, MARKS * 64 / (64 + step.path.length()));
        return gap > MAX_MARKS ? -1 : Math.min(fitting, gap);
    }

    /** Returns the message for a counter that is too far behind. */
    public static String tooFar(Step step) {
        return "cannot raise the counter for sequential names below " + step.path + " to " + step.znode.sequence()
                + ": that needs the permission admin there, and Multi-Paxos with feature level 2 (see synod upgrade)";
    }
}
