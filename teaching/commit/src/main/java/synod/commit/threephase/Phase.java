package synod.commit.threephase;

/** Phase of a participant, as other processes see it. */
public enum Phase {
    /** It has not voted. */
    WORKING,
    /** It voted yes. Skeen's state w. */
    UNCERTAIN,
    /** It knows that all participants voted yes. Skeen's state p. */
    PRE_COMMITTED,
    /** It takes part in an attempt to abort. */
    PRE_ABORTED,
    /** It has committed. */
    COMMITTED,
    /** It has aborted. */
    ABORTED
}
