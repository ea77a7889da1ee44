package synod.replica.log;

/**
 * Thrown if the history of this server contradicts that of a working quorum of its ensemble. The node must get no further input. The
 * host quarantines all data, which may have the only copy of acknowledged writes, and starts an empty server.
 */
public final class DivergedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message both sides and the point at which they diverge, for the operator; without a full stop */
    public DivergedException(String message) {
        super(message);
    }
}
