package synod.client;

/** Lists in which a client names its watches after a reconnect. */
public enum WatchList {
    /** Watches from reading the data or the Stat of an existing znode. They fire once. */
    DATA,
    /** Watches from looking for a missing znode. They fire once. */
    EXISTS,
    /** Watches from reading the children. They fire once. */
    CHILDREN,
    /** Persistent watches on one path. */
    PERSISTENT,
    /** Persistent watches on a path and everything below it. */
    RECURSIVE
}
