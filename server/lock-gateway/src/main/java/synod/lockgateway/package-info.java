/**
 * The port of the lock service. It translates gRPC calls to the requests of {@link synod.service.locks.master.LockRequest}, and the replies
 * back. The master has all state; this package only knows the calls that wait for a reply.
 *
 * <p>gRPC runs on a thread of its own, so that a burst of calls does not delay the event loop of the server.
 */
@NullMarked
package synod.lockgateway;

import org.jspecify.annotations.NullMarked;
