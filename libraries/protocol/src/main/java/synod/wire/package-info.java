/**
 * Encoding and decoding of everything that is sent or stored. All numbers are big-endian. This package has no sockets
 * and does not trust its input: it checks each length against the available bytes before it allocates memory.
 */
@NullMarked
package synod.wire;

import org.jspecify.annotations.NullMarked;
