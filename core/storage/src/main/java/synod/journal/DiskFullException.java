package synod.journal;

import org.jspecify.annotations.Nullable;

/** The disk is full. This is the only failure after which the caller may try again. */
public final class DiskFullException extends DiskFailureException {
    private static final long serialVersionUID = 1L;

    /** @param message the operation and the file */
    public DiskFullException(String message) {
        super(message);
    }

    /** @param message the operation and the file */
    public DiskFullException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
