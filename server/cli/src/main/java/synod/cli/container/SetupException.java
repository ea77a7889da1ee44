package synod.cli.container;

/** A container cannot start. The message tells the operator what to change. */
final class SetupException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SetupException(String message) {
        super(message);
    }
}
