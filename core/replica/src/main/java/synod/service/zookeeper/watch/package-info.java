/**
 * The watches of one server's clients, and the recent changes for clients that reconnect.
 *
 * <p>A connection receives the event for a change before it can read the change, once for each table of watches. Watches are
 * neither replicated nor stored.
 */
@NullMarked
package synod.service.zookeeper.watch;

import org.jspecify.annotations.NullMarked;
