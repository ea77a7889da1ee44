package synod.service.locks.state;

/** The condition under which the master deletes a node. */
public enum Lifetime {
    /** Only clients delete the node. */
    PERMANENT,
    /** The master deletes the node when no client has it open. */
    EPHEMERAL,
    /**
     * The node exists only for a lock, and the master deletes it some time after its last use. It becomes permanent when a client
     * changes its content or its access lists. Needs feature level 2.
     */
    FOR_LOCK;

    Lifetime afterChange() {
        return this == FOR_LOCK ? PERMANENT : this;
    }
}
