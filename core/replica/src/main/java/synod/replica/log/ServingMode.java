package synod.replica.log;

/** The clients that a server serves. */
public enum ServingMode {
    /** All clients: there is a leader, and this server has caught up with it. */
    ALL,
    /** Clients that are connected already. The server is about to stop. */
    CONNECTED,
    /** Clients that accept a server that can only read: there is no leader. */
    READ_ONLY,
    /** Clients that are connected already, until they were sent away one after the other. The server has left the ensemble. */
    LEAVING,
    /** No clients: they are better served by another server. */
    NONE
}
