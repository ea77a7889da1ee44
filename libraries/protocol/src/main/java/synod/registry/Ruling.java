package synod.registry;

/** The answer of the registry about one transaction. The order is a part of the format. */
public enum Ruling {
    /** The transaction is committed. */
    COMMITTED,
    /** An entry says that the transaction is aborted. */
    ABORTED,
    /**
     * The epoch is closed and has no entry for the transaction. A branch that is still prepared must roll back. The transaction
     * is aborted, or it has committed everywhere and its entry is gone.
     */
    FENCED,
    /** The manager of the transaction is running, and has the right to decide. */
    IN_PROGRESS,
    /** This registry has not given the epoch, so it cannot know the outcome. */
    UNKNOWN,
    /** A limit is reached, and the command has changed nothing. */
    FULL,
    /** The commit marker in a database without XA has the outcome, and no manager has copied it yet. */
    DELEGATED
}
