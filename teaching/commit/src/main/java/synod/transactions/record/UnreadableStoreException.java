package synod.transactions.record;

/**
 * Durable data of a participant is missing or damaged. The participant does not start: its answers could be understood as
 * "aborted".
 */
public final class UnreadableStoreException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message the damaged data, with its transaction if it is known */
    public UnreadableStoreException(String message) {
        super(message);
    }
}
