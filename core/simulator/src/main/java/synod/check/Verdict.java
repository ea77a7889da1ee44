package synod.check;

/** Result of a check. */
public sealed interface Verdict {
    /** Returns true if the check found no violation. */
    default boolean isGood() {
        return this instanceof Good;
    }

    /** There is no violation. */
    record Good() implements Verdict {}

    /** A guarantee is violated. */
    record Broken(String how) implements Verdict {}

    /** The check needs more steps than allowed. Callers treat this as a failure. */
    record Undecided(String where, long steps) implements Verdict {}
}
