package synod.resilience;

import org.jspecify.annotations.Nullable;

/**
 * Reports a call without an answer. The cause is the first error of the service, if it was called. If the outcome is unknown, it is
 * the first error that left it unknown.
 */
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final CallOutcome outcome;
    private final int attempts;
    private final boolean isUnknown;

    CommandException(String command, CallOutcome outcome, int attempts, boolean isUnknown, @Nullable Throwable cause) {
        // Rejected calls are frequent under overload. Stack traces would make them expensive.
        super(text(command, outcome, attempts, isUnknown), cause, true, cause != null);
        this.outcome = outcome;
        this.attempts = attempts;
        this.isUnknown = isUnknown;
    }

    private static String text(String command, CallOutcome outcome, int attempts, boolean isUnknown) {
        String reason = switch (outcome) {
            case SUCCESS -> throw new IllegalArgumentException("a success is no error");
            case BAD_REQUEST -> "invalid request";
            case FAILURE -> "failed";
            case TIMEOUT -> "timed out";
            case REFUSED -> "the service is too busy";
            case REJECTED -> "too many calls in progress";
            case SHORT_CIRCUITED -> "the circuit breaker is open";
            case EXPIRED -> "too little time left before the deadline";
            case CANCELLED -> "cancelled";
        };
        return command + ": " + reason + (isUnknown ? ", outcome unknown" : "")
                + (attempts > 1 ? " (" + attempts + " attempts)" : "");
    }

    /** Returns the reason why the call has no answer. */
    public CallOutcome outcome() {
        return outcome;
    }

    /** Returns the number of attempts that reached the service. */
    public int attempts() {
        return attempts;
    }

    /**
     * Returns true if the service may have executed a write. Read the data before you repeat it.
     *
     * <p>The outcome is known only if no attempt has started, or if each failure proves that the request had no effect: see {@link
     * CommandBuilder#notExecutedIf}. A command counts as a write unless it is {@link CommandBuilder#idempotent} without {@link
     * CommandBuilder#write}.
     */
    public boolean isOutcomeUnknown() {
        return isUnknown;
    }
}
