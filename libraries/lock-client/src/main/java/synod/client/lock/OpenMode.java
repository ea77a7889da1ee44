package synod.client.lock;

/** The node that {@link LockClient#open} creates if the name is free. It also creates missing directories above. */
public enum OpenMode {
    /** None: the node must exist. */
    EXISTING,
    /** An empty file. */
    FILE,
    /** A directory. */
    DIRECTORY,
    /** An empty file that the master deletes when no client has it open. */
    EPHEMERAL_FILE,
    /** A directory that the master deletes when it is empty and no client has it open. */
    EPHEMERAL_DIRECTORY
}
