package synod.service.zookeeper.history;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.TreeRows;
import synod.tree.Hash64;
import synod.tree.Paths;

/**
 * The changes that a person sees as one action: a multi, all writes of a restore, or creates or deletes of one author in a row. Such a
 * row stays below one top-level znode, so that one restore can undo it. A group grows backwards, from its newest change.
 */
public final class ChangeGroup {
    /** A longer pause ends a group. */
    public static final long PAUSE_MILLIS = 5_000;

    private static final Bytes TOKEN = Paths.of("token");

    private static final int HASH_BITS = 16;
    private static final int FILTER_BITS = 1 << HASH_BITS;

    private final long lastZxid;
    private final long lastMillis;
    private ZnodeChange first;
    private Bytes within;
    private int count = 1;

    /** A Bloom filter of the paths, from the second change on. A false match only ends the group early. */
    private @Nullable BitSet paths;

    /** The length of the old value of the first change, which the group need not hold. */
    int firstLength;

    int multiSize;

    /** See {@link ChangeGrouping#add(ZnodeChange, boolean, boolean)}. */
    int marked;

    /** The znode after the first change. */
    ZnodeChange.@Nullable Image after;

    public ChangeGroup(ZnodeChange newest) {
        lastZxid = newest.zxid();
        lastMillis = newest.timeMillis();
        first = newest;
        within = newest.path().compact();
    }

    /** Returns a group that holds no data until {@link #loadFirst}. */
    static ChangeGroup of(ZnodeChange change) {
        ChangeGroup group = new ChangeGroup(change.withoutData());
        group.firstLength = change.znode().length();
        return group;
    }

    void loadFirst(ZnodeChange withData) {
        first = withData.compact();
    }

    /** Returns a value that is equal for all changes of one author. Each write over HTTP has a session of its own. */
    public static ZnodeChange.Author authorOf(ZnodeChange change) {
        ZnodeChange.Author author = change.author();
        boolean isOverHttp = author.isRestore()
                || author.identities().stream().anyMatch(id -> id.scheme().equals(TOKEN));
        return isOverHttp ? new ZnodeChange.Author(author.cause(), 0, author.identities()) : author;
    }

    /** Adds the previous change of the same author. Returns false if it is no part of this group. */
    public boolean takes(ZnodeChange earlier) {
        return takes(new ChangeGroup(earlier));
    }

    boolean takes(ChangeGroup earlier) {
        boolean isSameAction = first.author().isRestore()
                || (canGrow()
                        && earlier.canGrow()
                        && earlier.first.op() == first.op()
                        && common(earlier).length() > 1);
        if (!isSameAction || isOverAt(earlier.lastMillis)) {
            return false;
        }
        extend(earlier);
        return true;
    }

    boolean canGrow() {
        return first.author().isRestore()
                || (multiSize == 0 && (first.op() == TreeRows.Op.CREATE || first.op() == TreeRows.Op.DELETE));
    }

    private Bytes common(ChangeGroup other) {
        Bytes common = within;
        while (!Paths.contains(common, other.within)) {
            common = Paths.parent(common);
        }
        return common;
    }

    void extend(ChangeGroup earlier) {
        if (paths == null) {
            BitSet filter = new BitSet(FILTER_BITS);
            addPathsTo(filter);
            paths = filter;
        }
        earlier.addPathsTo(paths);
        within = common(earlier);
        first = earlier.first;
        firstLength = earlier.firstLength;
        count += earlier.count;
        marked += earlier.marked;
    }

    private void addPathsTo(BitSet filter) {
        if (paths == null) {
            int hash = hash(first.path());
            filter.set(hash >>> HASH_BITS);
            filter.set(hash & (FILTER_BITS - 1));
        } else {
            filter.or(paths);
        }
    }

    private static int hash(Bytes path) {
        return Long.hashCode(Hash64.fold(Hash64.SEED, path.array(), path.offset(), path.length()));
    }

    /** Returns true if another author has made this earlier change to a znode of the group. */
    boolean isCrossedBy(ZnodeChange earlier) {
        if (!Paths.contains(within, earlier.path())) {
            return false;
        }
        int hash = hash(earlier.path());
        boolean isShared = paths == null
                ? earlier.path().equals(first.path())
                : paths.get(hash >>> HASH_BITS) && paths.get(hash & (FILTER_BITS - 1));
        return isShared && !authorOf(earlier).equals(authorOf(first));
    }

    void forgetPaths() {
        paths = null;
    }

    long lastMillis() {
        return lastMillis;
    }

    /** Returns the number of changes in the multi that this group shows, including those that a filter hides; 0 for other groups. */
    public int multiSize() {
        return multiSize;
    }

    /** Returns true if no change at this time or before it belongs to this group. */
    public boolean isOverAt(long millis) {
        return first.timeMillis() - millis > PAUSE_MILLIS;
    }

    /** Returns the oldest change. */
    public ZnodeChange first() {
        return first;
    }

    /** Returns the znode after the oldest change; null if that has deleted it. Only a {@link ChangePage} finds it. */
    public ZnodeChange.@Nullable Image after() {
        return after;
    }

    /** Returns the lowest path that contains all changes. */
    public Bytes within() {
        return within;
    }

    public int count() {
        return count;
    }

    /** Returns the number of changes that were added with a mark. */
    public int marked() {
        return marked;
    }

    public long lastZxid() {
        return lastZxid;
    }
}
