package synod.cli;

/** An error that the user can correct. The message is for the user. */
final class UserErrorException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UserErrorException(String message) {
        super(message);
    }
}
