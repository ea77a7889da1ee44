package synod.journal;

import org.jspecify.annotations.Nullable;

/**
 * A disk operation failed. After a failed write or fsync the content of the file is unknown. The writer must stop and
 * read the file again after a restart.
 */
public class DiskFailureException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message the operation, the file and the cause */
    public DiskFailureException(String message) {
        super(message);
    }

    /** @param message the operation, the file and the cause */
    public DiskFailureException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
