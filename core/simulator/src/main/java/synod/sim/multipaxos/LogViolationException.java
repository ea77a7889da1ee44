package synod.sim.multipaxos;

/** Violation of a rule, found by a checker of the simulation. */
final class LogViolationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message the rule and the violation */
    public LogViolationException(String message) {
        super(message);
    }
}
