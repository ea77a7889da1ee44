package synod.cli.admin;

import java.net.SocketTimeoutException;

/** An error of a command that uses the HTTP port. The message is for the user. */
public final class AdminException extends RuntimeException {
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int NOT_CONNECTED = 3;

    private static final long serialVersionUID = 1L;

    private final int exitCode;
    private boolean isUnavailable;

    AdminException(int exitCode, String message, Throwable cause) {
        this(exitCode, message);
        initCause(cause);
    }

    public AdminException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    /** Returns a refusal, with the {@code code} in the answer of the server. */
    static AdminException refusal(String message, String code) {
        AdminException refusal = new AdminException(FAILED, message);
        refusal.isUnavailable = code.equals("unavailable");
        return refusal;
    }

    /** Returns true if the server may accept the same request later, for example when it has loaded its data. */
    public boolean isUnavailable() {
        return isUnavailable;
    }

    public int exitCode() {
        return exitCode;
    }

    /** Returns true if a server has answered at its client port that it has no admin port. */
    public boolean lacksAdminPort() {
        return getCause() instanceof AdminFinder.NoAdminPortException;
    }

    /** Returns true if the command has given up on a server that may only be slow. */
    public boolean isTimeout() {
        return getCause() instanceof SocketTimeoutException;
    }
}
