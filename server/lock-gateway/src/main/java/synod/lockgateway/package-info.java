/**
 * The port of the lock service. It translates gRPC calls to the requests of {@link synod.service.locks.master.LockRequest}, and the replies
 * back. The master has all state; this package only knows the calls that wait for a reply.
 *
 * <p>gRPC runs on a thread of its own, so that a burst of calls does not delay the event loop of the server.
 *
 * <p>The port takes its address, TLS and logins from the client port, because keys of its own would leave it open until the operator
 * finds them. A SASL login gives its identity to one call and not to the connection, which a proxy can share between clients.
 */
@NullMarked
package synod.lockgateway;

import org.jspecify.annotations.NullMarked;
