package synod.resilience;

/** Tells a command that the caller made a mistake. The circuit breaker does not count it, and no retry follows. */
public class BadRequestException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates an exception with a reason. */
    public BadRequestException(String message) {
        super(message);
    }
}
