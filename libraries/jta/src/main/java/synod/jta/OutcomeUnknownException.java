package synod.jta;

import jakarta.transaction.SystemException;

/**
 * The manager does not know whether the transaction has committed. All resources get the same outcome. The application must
 * read its data before it repeats the work.
 */
public final class OutcomeUnknownException extends SystemException {
    private static final long serialVersionUID = 1L;

    OutcomeUnknownException(String message) {
        super(message);
    }
}
