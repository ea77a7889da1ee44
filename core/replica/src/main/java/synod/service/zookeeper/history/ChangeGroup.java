package synod.service.zookeeper.history;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.TreeRows;
import synod.tree.Paths;

/**
 * The changes that a person sees as one action: creates or deletes of one author in a row, or all writes of a restore. They are below
 * one top-level znode, so that one restore can undo them. A group grows backwards, from its newest change.
 */
public final class ChangeGroup {
    /** A longer pause ends a group. */
    public static final long PAUSE_MILLIS = 5_000;

    private static final Bytes TOKEN = Paths.of("token");

    private final long lastZxid;
    private ZnodeChange first;
    private Bytes within;
    private int count = 1;

    /** The znode after the first change. */
    ZnodeChange.@Nullable Image after;

    public ChangeGroup(ZnodeChange newest) {
        lastZxid = newest.zxid();
        first = newest;
        within = newest.path().compact();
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
        boolean isSameAction = first.author().isRestore()
                || (earlier.op() == first.op()
                        && (first.op() == TreeRows.Op.CREATE || first.op() == TreeRows.Op.DELETE));
        Bytes common = within;
        while (!Paths.contains(common, earlier.path())) {
            common = Paths.parent(common);
        }
        if (!isSameAction || isOverAt(earlier.timeMillis()) || common.length() == 1) {
            return false;
        }
        within = common;
        first = earlier;
        count++;
        return true;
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

    public long lastZxid() {
        return lastZxid;
    }
}
