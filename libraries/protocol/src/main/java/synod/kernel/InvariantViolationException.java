package synod.kernel;

/**
 * Violation of a protocol rule. This is a bug in Synod, not an error of a client or of the environment. The event loop
 * catches it, logs the last events and ends the process, because the state may be wrong.
 */
public final class InvariantViolationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message the violated rule, and the values that violate it */
    public InvariantViolationException(String message) {
        super(message);
    }
}
