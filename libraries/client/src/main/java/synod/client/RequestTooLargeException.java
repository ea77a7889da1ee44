package synod.client;

/** A request exceeds {@link Client.Builder#maxRequestBytes}. The client has not sent it. */
public final class RequestTooLargeException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    RequestTooLargeException(String path, int bytes, int maxBytes) {
        super("the request" + (path.isEmpty() ? "" : " for " + path) + " is too large, and was not sent: it has "
                + bytes
                + " bytes, and the limit is " + maxBytes
                + ". Send less, or raise both jute.maxbuffer on the servers and maxRequestBytes of the client");
    }
}
