package synod.tree;

import org.jspecify.annotations.Nullable;

/** Kinds of watches, with their numbers in removeWatches and checkWatches. */
public enum WatchKind {
    /** A one-shot watch, set by getChildren. */
    CHILDREN(1),
    /** A one-shot watch, set by getData and by exists. */
    DATA(2),
    /** All kinds together. Only for checks and removals. */
    ANY(3),
    /** A persistent watch for one znode and its list of children. */
    PERSISTENT(4),
    /** A persistent watch for a znode and everything below it. */
    PERSISTENT_RECURSIVE(5);

    private static final WatchKind[] ALL = values();

    private final int code;

    WatchKind(int code) {
        this.code = code;
    }

    /** Returns the number in the client protocol. */
    public int code() {
        return code;
    }

    /** Returns the kind with this number, or null if there is none. */
    public static @Nullable WatchKind of(int code) {
        return code >= 1 && code <= ALL.length ? ALL[code - 1] : null;
    }
}
