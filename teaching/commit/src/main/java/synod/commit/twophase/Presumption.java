package synod.commit.twophase;

import synod.commit.Outcome;

/** Outcome of transactions of which the coordinator has no record. The coordinator need not write this outcome. */
public enum Presumption {
    /**
     * Every outcome is written and acknowledged. A coordinator that crashed before its decision has no record, and answers
     * "aborted".
     */
    NOTHING(Outcome.ABORTED),
    /** Aborts are neither written nor acknowledged. This is the usual choice, also in XA. */
    ABORT(Outcome.ABORTED),
    /**
     * Commits are not acknowledged, and participants need no fsync for them. The coordinator must write the members before
     * it asks for votes. Otherwise a crash would change an abort into a commit.
     */
    COMMIT(Outcome.COMMITTED);

    private final Outcome unknown;

    Presumption(Outcome unknown) {
        this.unknown = unknown;
    }

    /** Returns the outcome of a transaction without a record. */
    public Outcome unknown() {
        return unknown;
    }

    /** Returns true if participants must acknowledge {@code outcome}. The coordinator keeps its record until then. */
    public boolean acknowledges(Outcome outcome) {
        return this == NOTHING || outcome != unknown;
    }
}
