package synod.zab;

/** Role of a server. The order is that of the numbers in ZooKeeper's notifications. */
public enum ServerState {
    /** The server takes part in an election, or waits for its result. */
    LOOKING,
    /** The server follows a leader and may vote. */
    FOLLOWING,
    /** The server was elected. It serves clients only after it is established. */
    LEADING,
    /** The server follows a leader and never votes. */
    OBSERVING
}
