package synod.client;

import synod.tree.CreateMode;

/**
 * Options for a new znode.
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
