/**
 * ZooKeeper's client protocol: decodes requests, encodes replies and events, and does the reverse for clients. The code
 * is written by hand for speed. Tests compare its output with the records of {@code zookeeper-jute}.
 *
 * <p>Every message is a length and a body. The first body on a connection is a {@link ConnectRequest}, and its reply
 * has no header. Later requests consist of a {@link RequestHeader} and the record of an {@link OpCode}. Replies have a
 * header with xid, zxid and error code, and a record only if the error code is 0. All numbers are big-endian. A string
 * or a buffer is a length and its bytes. A vector is a count and its elements. A length or count of -1 means null,
 * which differs from empty.
 *
 * <p>Paths, names and data stay bytes from the socket to the disk. Decoded values are slices of the frame. Strings are
 * not checked to be valid UTF-8 here, because the tree refuses invalid paths.
 *
 * <p>Rules: a decoder returns a value or throws a {@link synod.kernel.MalformedBytesException}, for every input. It
 * allocates memory for a length only after it has received that many bytes. It ignores bytes after a complete record,
 * and distinguishes null from empty. An encoder writes complete frames.
 *
 * <p>Not in this package: sockets, the maximum length of a frame, and the meaning of operations.
 */
@NullMarked
package synod.wire.zookeeper;

import org.jspecify.annotations.NullMarked;
