package synod.transactions.record;

/** Mode of a lock on a key. The position of a constant is part of the journal format. */
public enum LockMode {
    /** For reading. Other transactions may read too. */
    SHARED,
    /** For writing. No other transaction may read or write. */
    EXCLUSIVE;

    /** Returns true if two transactions may hold locks of these modes on the same key. */
    public boolean isCompatible(LockMode other) {
        return this == SHARED && other == SHARED;
    }

    /** Returns true if this mode includes {@code wanted}. */
    public boolean covers(LockMode wanted) {
        return this == EXCLUSIVE || wanted == SHARED;
    }
}
