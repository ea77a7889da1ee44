package synod.service.locks.master;

/** The KeepAlive of a session that waits at the master for its answer. */
final class WaitingKeepAlive {
    /** The connection of the call; 0 if no call waits. */
    long connection;

    long call;
    long arrivedNanos;

    /** True if the client wants an answer at once. */
    boolean isUrgent;

    /** True while the master confirms its leadership for the answer. */
    boolean isConfirming;
}
