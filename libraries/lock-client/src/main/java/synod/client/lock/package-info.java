/**
 * The Java client of the lock service: a session, locks, small files with a consistent cache, and leader election.
 *
 * <p>{@link synod.client.lock.LockClient} is one session, and {@link synod.client.lock.ReconnectingLockClient} replaces an expired one.
 * One thread sends the KeepAlives of the session on a connection of
 * their own. The decisions are in {@code synod.locking}, where the simulator runs them too. This package gives them threads, a
 * clock and gRPC. The client never trusts its session for longer than the master does.
 *
 * <p>The client connects with {@code grpc-netty-shaded}, so an application keeps its own Netty. An application with {@code grpc-netty}
 * can exclude the shaded one.
 */
@NullMarked
package synod.client.lock;

import org.jspecify.annotations.NullMarked;
