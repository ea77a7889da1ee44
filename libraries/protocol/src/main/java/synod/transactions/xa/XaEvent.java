package synod.transactions.xa;

/** Events that a transaction manager counts. */
public enum XaEvent {
    /** The registry has stored a commit decision. */
    DECIDED(false),
    /** A transaction has committed in one phase, without the registry. */
    ONE_PHASE(false),
    /** The registry has refused a decision, because recovery or an operator was first. */
    FENCED(true),
    /** The application was told that the outcome is unknown. */
    OUTCOME_UNKNOWN(true),
    /** A transaction has passed its timeout. */
    TIMED_OUT(true),
    /** A resource has not confirmed the outcome of a branch. Recovery tries again. */
    BRANCH_LEFT(true),
    /** Recovery has committed a branch. */
    RECOVERED_COMMIT(true),
    /** Recovery has rolled back a branch. */
    RECOVERED_ROLLBACK(true),
    /** A branch counts as finished because a complete scan does not list it. */
    FINISHED_BY_ABSENCE(true),
    /** A resource disagrees with the outcome, or may disagree. */
    HEURISTIC(true),
    /** A scan of a resource has failed. */
    SCAN_FAILED(true),
    /** An entry has a branch at a resource that this manager does not know. */
    RESOURCE_MISSING(true),
    /** A decision was made with another resource of the same name: that of a second deployment, or one that has moved since. */
    RESOURCE_MISMATCH(true),
    /** A prepared branch belongs to an earlier registry of the same name. Only an operator can finish it. */
    OUTCOME_LOST(true),
    /** A recovery pass has looked at all resources and entries. */
    RECOVERY_PASS(false);

    private final boolean isLogged;

    XaEvent(boolean isLogged) {
        this.isLogged = isLogged;
    }

    /** Returns true if each event is worth a line in the log. */
    public boolean isLogged() {
        return isLogged;
    }
}
