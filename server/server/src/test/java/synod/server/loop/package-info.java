/** Tests of the runtime with real threads, real loopback sockets and disks that fail. */
@NullMarked
package synod.server.loop;

import org.jspecify.annotations.NullMarked;
