package synod.commit;

/** Outcome of a transaction. It is final. */
public enum Outcome {
    /** All changes are kept. */
    COMMITTED,
    /** All changes are undone. */
    ABORTED
}
