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
}
