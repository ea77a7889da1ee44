package synod.client;

/** The client has no connection, or the connection broke before the reply arrived. */
public final class NotConnectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean wasSent;

    /** @param message text for the user, one or more lines */
    public NotConnectedException(String message) {
        this(message, false);
    }

    private NotConnectedException(String message, boolean wasSent) {
        super(message);
        this.wasSent = wasSent;
    }

    /** Creates the exception for a connection that broke after the request was sent. */
    static NotConnectedException afterSending(String message) {
        return new NotConnectedException(message, true);
    }

    /** Returns true if the server may have received the request. */
    public boolean wasSent() {
        return wasSent;
    }
}
