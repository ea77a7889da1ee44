/**
 * Connections to the other servers: at Synod's peer port, and at the quorum and election ports of Apache ZooKeeper. They dial,
 * log in, and pass messages or bytes to interfaces that the event loop implements. They make no decisions of a protocol.
 *
 * <p>Every queue has a limit. If a peer does not read, the server closes the connection. The only durable data is the history of
 * starts, which reveals a copied data folder.
 */
@NullMarked
package synod.server.peers;

import org.jspecify.annotations.NullMarked;
