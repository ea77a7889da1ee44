/**
 * Decides when the requests of clients run, if there are more than the server can answer.
 *
 * <p>{@link synod.service.flow.Admission} sees each request before the ZooKeeper service does. Usually it passes the request
 * on at once. If the work of one turn of the event loop is too much, or a limit is reached, requests wait in queues. Heartbeats
 * go first, writes, reads and bulk reads have a share each, and all clients of one principal together are one party in each
 * share. The requests of one connection keep their order.
 *
 * <p>A client whose requests wait keeps its session: the server renews it, and runs a request before the client would time out.
 *
 * <p>Nothing here is durable. The limits are znodes below {@code /synod/limits}.
 */
@NullMarked
package synod.service.flow;

import org.jspecify.annotations.NullMarked;
