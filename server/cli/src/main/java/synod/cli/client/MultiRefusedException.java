package synod.cli.client;

import synod.client.ServerErrorException;

/** The server refused a multi because of one of its operations. It changed nothing. */
public final class MultiRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ServerErrorException cause;
    private final int line;
    private final String verb;

    public MultiRefusedException(int line, String verb, ServerErrorException cause) {
        super(cause);
        this.cause = cause;
        this.line = line;
        this.verb = verb;
    }

    ServerErrorException cause() {
        return cause;
    }

    String verb() {
        return verb;
    }

    /** Returns the message for the user, which contains the reason why the operation failed. */
    String message(String reason) {
        return "nothing was changed, because line " + line + " (" + verb + " " + cause.path() + ") failed: " + reason;
    }
}
