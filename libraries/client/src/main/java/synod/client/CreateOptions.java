package synod.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import synod.tree.CreateMode;

/** The kind of a new znode: one of the constants, optionally {@link #withTtl}. Immutable. */
public final class CreateOptions {
    /** A znode that exists until a client deletes it. */
    public static final CreateOptions PERSISTENT = new CreateOptions(CreateMode.PERSISTENT, 0);

    /** A persistent znode to whose name the server appends an increasing number. */
    public static final CreateOptions PERSISTENT_SEQUENTIAL = new CreateOptions(CreateMode.PERSISTENT_SEQUENTIAL, 0);

    /** A znode that the server deletes when the session ends. */
    public static final CreateOptions EPHEMERAL = new CreateOptions(CreateMode.EPHEMERAL, 0);

    /** An ephemeral znode to whose name the server appends an increasing number. */
    public static final CreateOptions EPHEMERAL_SEQUENTIAL = new CreateOptions(CreateMode.EPHEMERAL_SEQUENTIAL, 0);

    /** A znode that the server deletes after its last child. */
    public static final CreateOptions CONTAINER = new CreateOptions(CreateMode.CONTAINER, 0);

    private final CreateMode mode;
    private final long ttlMillis;

    private CreateOptions(CreateMode mode, long ttlMillis) {
        this.mode = mode;
        this.ttlMillis = ttlMillis;
    }

    /**
     * Returns this kind with a time to live: the server deletes the znode if it has no children and no new data for this time. The
     * servers need {@code extendedTypesEnabled=true}.
     *
     * @throws IllegalArgumentException if the time is below 1 ms, or the znode is ephemeral or a container
     */
    public CreateOptions withTtl(Duration ttl) {
        if (ttl.toMillis() < 1) {
            throw new IllegalArgumentException("the time to live must be at least 1 ms: " + ttl);
        }
        if (isEphemeral() || mode == CreateMode.CONTAINER) {
            throw new IllegalArgumentException("only a persistent znode can have a time to live");
        }
        return new CreateOptions(
                isSequential() ? CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL : CreateMode.PERSISTENT_WITH_TTL,
                ttl.toMillis());
    }

    /** Returns true if the server deletes the znode when the session ends. */
    public boolean isEphemeral() {
        return mode == CreateMode.EPHEMERAL || mode == CreateMode.EPHEMERAL_SEQUENTIAL;
    }

    /** Returns true if the server appends a number to the name. */
    public boolean isSequential() {
        return mode.isSequential();
    }

    CreateMode mode() {
        return mode;
    }

    long ttlMillis() {
        return ttlMillis;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CreateOptions that && mode == that.mode && ttlMillis == that.ttlMillis;
    }

    @Override
    public int hashCode() {
        return 31 * mode.hashCode() + Long.hashCode(ttlMillis);
    }

    @Override
    public String toString() {
        return ttlMillis == 0 ? mode.name() : mode + " " + ttlMillis + " ms";
    }
}
