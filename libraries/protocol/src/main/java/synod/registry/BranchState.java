package synod.registry;

/** The progress of one branch after the outcome of its transaction is known. The order is a part of the formats. */
public enum BranchState {
    /** The branch may still be prepared. */
    PENDING,
    /** The resource has confirmed the outcome. */
    FINISHED,
    /** A complete scan of the resource does not list the branch, or an operator has given it up. */
    ABSENT,
    /** The resource has committed against the outcome. */
    HEURISTIC_COMMIT,
    /** The resource has rolled back against the outcome. */
    HEURISTIC_ROLLBACK,
    /** The resource has committed a part of the work. */
    HEURISTIC_MIXED,
    /** The result at the resource is unknown. */
    HEURISTIC_HAZARD,
    /** The resource may forget its heuristic result: it agrees with the outcome, or an operator has seen it. */
    CLEARED;

    /** Returns true if the branch needs no more work. */
    public boolean isFinished() {
        return this == FINISHED || this == ABSENT;
    }

    /** Returns true if the data may disagree with the outcome. Only an operator ends this state. */
    public boolean isDamage() {
        return this == HEURISTIC_COMMIT
                || this == HEURISTIC_ROLLBACK
                || this == HEURISTIC_MIXED
                || this == HEURISTIC_HAZARD;
    }

    /** Returns true if a report replaces this state. Reports can be late or repeated, so only better knowledge does. */
    public boolean yieldsTo(BranchState reported) {
        return switch (this) {
            case PENDING -> reported != PENDING;
            case ABSENT -> reported == FINISHED || (reported.isDamage() && reported != HEURISTIC_HAZARD);
            case FINISHED -> reported.isDamage() && reported != HEURISTIC_HAZARD;
            case HEURISTIC_HAZARD -> reported == FINISHED;
            case CLEARED -> reported.isFinished();
            case HEURISTIC_COMMIT, HEURISTIC_ROLLBACK, HEURISTIC_MIXED -> false;
        };
    }
}
