package synod.kernel;

/** Bytes that do not have the expected format. The message tells an operator what is wrong. */
public final class MalformedBytesException extends Exception {
    private static final long serialVersionUID = 1L;

    /** @param message the problem, without the bytes themselves */
    public MalformedBytesException(String message) {
        // Without a stack trace the exception is cheap, so an attacker cannot slow down the server with malformed
        // bytes.
        super(message, null, false, false);
    }
}
