/**
 * The ZooKeeper service: its state machine, and the part that talks to the clients of one server.
 *
 * <p>{@link synod.service.zookeeper.ZooKeeperCommands} applies the commands of the log to the znodes and sessions. {@link
 * synod.service.zookeeper.ZooKeeperClients} has the connections: handshake, logins, reads, watches, and the answers to writes.
 *
 * <p>One connection serves a session at a time. The log numbers each <em>attachment</em> of a session to a connection, and a
 * request with an older number has no effect. So a request that a client sent through an earlier server cannot take effect
 * after the ones that it sends through the next server.
 */
@NullMarked
package synod.service.zookeeper;

import org.jspecify.annotations.NullMarked;
