/**
 * The replicated state of log shipping: the history of this ensemble, the mirrors that follow it, and the sources that it follows.
 * It is a part of the ZooKeeper service, so one command changes znodes and position together. Snapshots contain all of it.
 *
 * <p>The values that a source sends to its mirrors are here too: positions, entries of the change log, and chunks of the tree.
 * All are immutable, and their readers check every field. {@code docs/protocols/log-shipping.md} explains the protocol.
 *
 * <p>The tasks in {@code synod.service.mirror.tasks} read this state, and change it only with a {@code ShippingCommand}.
 *
 * <p>An entry has <em>rows</em>: each changed znode with all its fields. A mirror can have a part of the tree, so it could neither
 * execute requests nor apply ZooKeeper's transactions. The first copy uses chunks, because a snapshot file cannot be filtered or
 * repaired in parts.
 */
@NullMarked
package synod.service.mirror.state;

import org.jspecify.annotations.NullMarked;
