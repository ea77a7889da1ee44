package synod.cli.admin;

import java.net.SocketTimeoutException;
import java.net.http.HttpTimeoutException;

/** An error of a command that uses the HTTP port. The message is for the user. */
public final class AdminException extends RuntimeException {
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int NOT_CONNECTED = 3;

    private static final long serialVersionUID = 1L;

    private final int exitCode;

    AdminException(int exitCode, String message, Throwable cause) {
        this(exitCode, message);
        initCause(cause);
    }

    public AdminException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    public int exitCode() {
        return exitCode;
    }

    /** Returns true if the command has given up on a server that may only be slow. */
    public boolean isTimeout() {
        return getCause() instanceof HttpTimeoutException || getCause() instanceof SocketTimeoutException;
    }
}
