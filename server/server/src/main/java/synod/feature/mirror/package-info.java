/**
 * Sockets, files and HTTP routes for log shipping. The protocol itself is in {@code synod.service.mirror.tasks}.
 *
 * <p>A link to a source is a WebSocket at its HTTP port, so it uses the tokens and the TLS of that port. Network threads encode and
 * compress the messages. The change log and the relay logs each have a thread for their files.
 */
@NullMarked
package synod.feature.mirror;

import org.jspecify.annotations.NullMarked;
