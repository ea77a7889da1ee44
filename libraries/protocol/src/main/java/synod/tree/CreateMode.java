package synod.tree;

import org.jspecify.annotations.Nullable;

/** Kinds of znodes that a client can create, with their flags in the client protocol. */
public enum CreateMode {
    /** A znode that exists until it is deleted. */
    PERSISTENT(0),
    /** A znode that ends with the session that created it. It never has children. */
    EPHEMERAL(1),
    /** A persistent znode whose name ends with the counter of its parent. */
    PERSISTENT_SEQUENTIAL(2),
    /** An ephemeral znode whose name ends with the counter of its parent. */
    EPHEMERAL_SEQUENTIAL(3),
    /** A znode that the server deletes some time after its last child was deleted. */
    CONTAINER(4),
    /** A znode that the server deletes if it has no children and was not written to for its time to live. */
    PERSISTENT_WITH_TTL(5),
    /** A {@link #PERSISTENT_WITH_TTL} znode whose name ends with the counter of its parent. */
    PERSISTENT_SEQUENTIAL_WITH_TTL(6);

    private static final CreateMode[] ALL = values();

    private final int flag;

    CreateMode(int flag) {
        this.flag = flag;
    }

    /** Returns the flag in the client protocol, 0 to 6. */
    public int flag() {
        return flag;
    }

    /** Returns the mode with this flag, or null if there is none. */
    public static @Nullable CreateMode of(int flag) {
        return flag >= 0 && flag < ALL.length ? ALL[flag] : null;
    }

    /** Returns true if the znode belongs to the session that creates it. */
    public boolean isEphemeral() {
        return this == EPHEMERAL || this == EPHEMERAL_SEQUENTIAL;
    }

    /** Returns true if the server appends a counter to the name. */
    public boolean isSequential() {
        return this == PERSISTENT_SEQUENTIAL || this == EPHEMERAL_SEQUENTIAL || this == PERSISTENT_SEQUENTIAL_WITH_TTL;
    }

    /** Returns true if the znode has a time to live. */
    public boolean hasTtl() {
        return this == PERSISTENT_WITH_TTL || this == PERSISTENT_SEQUENTIAL_WITH_TTL;
    }
}
