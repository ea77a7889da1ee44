/**
 * The Java client of the lock service: a session, locks, small files with a consistent cache, and leader election.
 *
 * <p>{@link synod.client.lock.LockClient} is the entry point. One thread sends the KeepAlives of the session on a connection of
 * their own. {@link synod.client.lock.Lease} decides when the client can no longer rely on its session. It never trusts the
 * session for longer than the master does.
 *
 * <p>The client connects with {@code grpc-netty-shaded}, so an application keeps its own Netty. An application with {@code grpc-netty}
 * can exclude the shaded one.
 */
@NullMarked
package synod.client.lock;

import org.jspecify.annotations.NullMarked;
