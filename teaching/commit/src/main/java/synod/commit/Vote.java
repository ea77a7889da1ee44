package synod.commit;

/** Vote of a participant. */
public enum Vote {
    /** It can commit and can undo, also after a crash. It can no longer decide alone. */
    YES,
    /** It has aborted. */
    NO,
    /** It has no changes and has released its locks, so it does not need the outcome. */
    READ_ONLY
}
