package synod.service.locks.master;

/**
 * A request of a session to the master.
 *
 * @param master the master that admitted the request
 * @param lease the lease of the session
 * @param connection the connection that gets the reply
 * @param call the number of the request
 * @param sentNanos the time of its arrival
 */
record LockCaller(LockMaster master, SessionLease lease, long connection, long call, long sentNanos) {}
