/**
 * The way of a client's command into the ordered log and back, and the ports around it.
 *
 * <p>A {@link synod.replica.log.ClientSide} writes commands to its {@link synod.replica.log.CommandLog}. They are gathered in
 * <em>request batches</em>, which are numbered within the stream of their server and sent to the leader. The leader puts
 * several batches into one command of the {@link synod.replica.log.OrderedLog}. Every server applies the chosen commands with
 * a {@link synod.replica.log.LogApplier}, which lets each batch through once and in order. So a change of the leader loses no
 * request, repeats none, and needs no client to reconnect.
 *
 * <p>This package knows neither the protocol that orders the log nor the services that use it.
 */
@NullMarked
package synod.replica.log;

import org.jspecify.annotations.NullMarked;
