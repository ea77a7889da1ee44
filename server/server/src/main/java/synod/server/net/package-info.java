/**
 * The event loop with its sockets, the division of a byte stream into frames, and the share of each port in the file
 * descriptors of the process. Every port uses this package. It stores nothing on disk.
 */
@NullMarked
package synod.server.net;

import org.jspecify.annotations.NullMarked;
