/**
 * The protocol between the servers of an ensemble. The first bytes of a connection are a {@link
 * synod.replica.wire.peer.PeerHello}. Then frames follow, big-endian:
 *
 * <pre>
 * 0        4        8      9
 * +--------+--------+------+--------+
 * | length | CRC32C | kind | fields |
 * +--------+--------+------+--------+
 * </pre>
 *
 * <p>The body consists of the kind of the message and its fields, in the order of the record's components. Length and
 * CRC32C are those of the body. Lists and byte strings begin with their length in four bytes. This package encodes the
 * body, and the transport adds the first eight bytes.
 *
 * <p>Payloads are slices of the input, without a copy. The input is not trusted. A count is checked against the
 * remaining bytes before memory is allocated for it. Numbers out of range and bytes after the last field are refused.
 * All errors are {@link synod.kernel.MalformedBytesException} with a text for an operator.
 *
 * <p>The journal stores values and identities in the same encoding. New kinds can be added; existing ones must not
 * change.
 *
 * <p>Not in this package: sockets and checksums.
 */
@NullMarked
package synod.replica.wire.peer;

import org.jspecify.annotations.NullMarked;
