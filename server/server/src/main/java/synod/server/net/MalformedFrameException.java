package synod.server.net;

/** Thrown if a frame has an impossible length. The server closes the connection. */
public final class MalformedFrameException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isTooLong;

    public MalformedFrameException(String message, boolean isTooLong) {
        // No stack trace: any client can cause this exception at any rate.
        super(message, null, false, false);
        this.isTooLong = isTooLong;
    }

    /** Returns true if the frame is longer than the maximum. */
    public boolean isTooLong() {
        return isTooLong;
    }
}
