package synod.client;

/** A login failed in the client: the credentials are unusable, or the server could not prove its identity. */
public final class LoginFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param reason one sentence without secrets */
    LoginFailedException(String reason, Throwable cause) {
        super("login failed: " + reason, cause);
    }
}
