/**
 * Commit protocols for a participant with a store: how to restore a process, and the formats of messages and records.
 *
 * <p><b>Format.</b> The first byte is the position of the kind in its enum. The transaction id and the other fields follow, in
 * the order of their declaration. So a new kind or field must be the last one. A decoder accepts only the bytes that the
 * encoder writes, and refuses all others with {@link synod.kernel.MalformedBytesException}.
 *
 * <p><b>Not included:</b> sockets, frames, and the protocols themselves ({@code synod.commit}).
 */
@NullMarked
package synod.transactions.protocol;

import org.jspecify.annotations.NullMarked;
