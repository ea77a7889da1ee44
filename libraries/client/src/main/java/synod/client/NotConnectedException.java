package synod.client;

/** A request has no reply. If it {@link #wasSent was sent}, a write may have happened, or may still happen. */
public final class NotConnectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;
    private final boolean wasSent;

    /** The reasons for a missing reply. */
    public enum Reason {
        /** No server is available. The client keeps trying. */
        NO_CONNECTION,
        /** The connection broke before the reply arrived. */
        CONNECTION_LOST,
        /** The deadline of the call has passed. */
        TIMED_OUT,
        /** Too many requests wait for their replies. */
        TOO_MANY_REQUESTS,
        /** The session has ended. All calls fail until {@link Client#renewSession}. */
        SESSION_EXPIRED,
        /** The client is closed. */
        CLOSED
    }

    /**
     * Creates the exception for {@link Reason#NO_CONNECTION}.
     *
     * @param message text for the user, one or more lines
     */
    public NotConnectedException(String message) {
        this(Reason.NO_CONNECTION, message, false);
    }

    private NotConnectedException(Reason reason, String message, boolean wasSent) {
        super(message);
        this.reason = reason;
        this.wasSent = wasSent;
    }

    /** Creates the exception for a request that no server will receive. */
    static NotConnectedException beforeSending(Reason reason, String message) {
        return new NotConnectedException(reason, message, false);
    }

    /** Creates the exception for a request that a server may have received. */
    static NotConnectedException afterSending(Reason reason, String message) {
        return new NotConnectedException(reason, message, true);
    }

    /** Returns why there is no reply. */
    public Reason reason() {
        return reason;
    }

    /** Returns true if the server may have received the request. */
    public boolean wasSent() {
        return wasSent;
    }
}
