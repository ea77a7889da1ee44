package synod.client.lock;

/** The session has ended, with all its locks. Open a new {@link LockClient}. */
public final class SessionExpiredException extends LockServiceException {
    private static final long serialVersionUID = 1L;

    SessionExpiredException(String message) {
        super(Reason.NO_SESSION, message);
    }

    static SessionExpiredException closed() {
        return new SessionExpiredException("the client is closed");
    }

    static SessionExpiredException expired() {
        return new SessionExpiredException("the session has expired, with all its locks");
    }
}
