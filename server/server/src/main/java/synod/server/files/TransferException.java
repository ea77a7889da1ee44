package synod.server.files;

/** Thrown if a file cannot be read or written. The message has the reason and the next step. Nothing was changed. */
public final class TransferException extends Exception {
    private static final long serialVersionUID = 1L;

    /** @param message the reason and the next step */
    public TransferException(String message) {
        super(message);
    }
}
