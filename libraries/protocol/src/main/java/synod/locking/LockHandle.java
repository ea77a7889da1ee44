package synod.locking;

/**
 * One request for a lock, from its first call until its release.
 *
 * @param node the instance of the node
 * @param number counts the requests of the client
 */
public record LockHandle(long node, long number) {}
