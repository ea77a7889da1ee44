package synod.cli.migration;

/** A move must not continue. The message is for the user. */
public final class StoppedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StoppedException(String message) {
        super(message);
    }
}
