/**
 * Sockets, files and HTTP routes for log shipping. The protocol itself is in {@code synod.service.mirror.tasks}.
 *
 * <p>A link to a source is a WebSocket at its HTTP port, so it uses the tokens and the TLS of that port. Network threads encode and
 * compress the messages. The change log and the relay logs each have a thread for their files.
 *
 * <p>The peer port would not do for links, because it has no roles: each caller can act as a member. Compression uses native Zstandard,
 * because a source compresses each entry once for each server of each mirror. The receiver checks the length and a CRC-32C before it
 * passes bytes to native code.
 */
@NullMarked
package synod.feature.mirror;

import org.jspecify.annotations.NullMarked;
