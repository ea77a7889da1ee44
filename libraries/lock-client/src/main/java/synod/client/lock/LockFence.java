package synod.client.lock;

/**
 * A znode that shows the state of a lock. Add {@code check(path, version)} to a {@code multi} of any ZooKeeper client. It fails if
 * the lock was released or lost before, however late the request arrives.
 *
 * @param path the path of the znode
 * @param version its version while this client holds the lock
 */
public record LockFence(String path, int version) {}
