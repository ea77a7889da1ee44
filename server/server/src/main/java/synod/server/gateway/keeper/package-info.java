/**
 * The options that ClickHouse's client can choose in its handshake. They change the frames of a connection, so this package translates
 * them at the socket, and the replica sees only ZooKeeper's frames.
 */
@NullMarked
package synod.server.gateway.keeper;

import org.jspecify.annotations.NullMarked;
