package synod.server.data;

/** Thrown if the server must not use a data folder. */
public final class DataFolderException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message the folder, the reason and the next step, as one sentence */
    public DataFolderException(String message) {
        super(message);
    }

    public DataFolderException(String message, Throwable cause) {
        super(message, cause);
    }
}
