/**
 * The part of the ZooKeeper service that talks to the clients of one server: handshake, logins, reads, watch events, and the answers
 * to writes.
 *
 * <p>{@code ZooKeeperClients} takes the frames, {@code ClientControl} serves flow control, and {@code ClientFigures} the operator. The
 * requests of a connection are answered in the order of their arrival. Nothing here is replicated or durable.
 */
@NullMarked
package synod.service.zookeeper.clients;

import org.jspecify.annotations.NullMarked;
