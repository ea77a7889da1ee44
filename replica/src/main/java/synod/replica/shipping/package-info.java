/**
 * The replicated state of log shipping: the history of this ensemble, the mirrors that follow it, and the sources that it follows.
 * It is a part of the ZooKeeper service, so one command changes znodes and position together. Snapshots contain all of it.
 *
 * <p>The tasks in {@code synod.replica.mirror} read this state, and change it only with a {@code ShippingCommand}.
 */
@NullMarked
package synod.replica.shipping;

import org.jspecify.annotations.NullMarked;
