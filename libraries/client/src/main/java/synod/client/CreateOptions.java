package synod.client;

import java.time.Duration;
import synod.tree.CreateMode;

/**
 * The kind of a new znode. Use the constants, and {@link #withTtl}.
 *
 * @param isEphemeral true if the server deletes the znode when the session ends
 * @param isSequential true if the server appends a number to the name
 * @param isContainer true if the server deletes the znode after its last child
 * @param ttlMillis time to live: the server deletes the znode if it has no children and no new data for this time; 0
 *     for no limit
 */
public record CreateOptions(boolean isEphemeral, boolean isSequential, boolean isContainer, long ttlMillis) {
    /** A znode that exists until a client deletes it. */
    public static final CreateOptions PERSISTENT = new CreateOptions(false, false, false, 0);

    /** A persistent znode to whose name the server appends an increasing number. */
    public static final CreateOptions PERSISTENT_SEQUENTIAL = new CreateOptions(false, true, false, 0);

    /** A znode that the server deletes when the session ends. */
    public static final CreateOptions EPHEMERAL = new CreateOptions(true, false, false, 0);

    /** An ephemeral znode to whose name the server appends an increasing number. */
    public static final CreateOptions EPHEMERAL_SEQUENTIAL = new CreateOptions(true, true, false, 0);

    /** A znode that the server deletes after its last child. */
    public static final CreateOptions CONTAINER = new CreateOptions(false, false, true, 0);

    /** @throws IllegalArgumentException if the options contradict each other; the message is for the user */
    public CreateOptions {
        if (ttlMillis < 0) {
            throw new IllegalArgumentException("the time to live must be a positive number of milliseconds");
        }
        if ((isEphemeral ? 1 : 0) + (isContainer ? 1 : 0) + (ttlMillis > 0 ? 1 : 0) > 1) {
            throw new IllegalArgumentException("choose only one: ephemeral, container, or a time to live");
        }
        if (isContainer && isSequential) {
            throw new IllegalArgumentException("a container cannot be sequential");
        }
    }

    /**
     * Returns this kind with a time to live. The servers need {@code extendedTypesEnabled=true}.
     *
     * @throws IllegalArgumentException if the time is below 1 ms, or the znode is ephemeral or a container
     */
    public CreateOptions withTtl(Duration ttl) {
        if (ttl.toMillis() < 1) {
            throw new IllegalArgumentException("the time to live must be at least 1 ms: " + ttl);
        }
        return new CreateOptions(isEphemeral, isSequential, isContainer, ttl.toMillis());
    }

    CreateMode mode() {
        if (isContainer) {
            return CreateMode.CONTAINER;
        }
        if (ttlMillis > 0) {
            return isSequential ? CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL : CreateMode.PERSISTENT_WITH_TTL;
        }
        if (isSequential) {
            return isEphemeral ? CreateMode.EPHEMERAL_SEQUENTIAL : CreateMode.PERSISTENT_SEQUENTIAL;
        }
        return isEphemeral ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT;
    }
}
