package synod.jta;

import javax.transaction.xa.XAResource;

/** Opens connections to a resource for recovery. */
public interface RecoveryConnector {
    /**
     * A connection for recovery.
     *
     * @param closer closes the connection
     */
    record Opened(XAResource xa, AutoCloseable closer) {}

    /** Opens a new connection. */
    Opened connect() throws Exception;

    /**
     * Returns the URL of the resource, whose hash without credentials is its fingerprint. With the default, an empty text, only the other
     * resources of a transaction or {@link TransactionSettings#fingerprints} tell two deployments apart.
     */
    default String url() {
        return "";
    }
}
