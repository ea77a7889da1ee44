/** Tests of the client port with real loopback sockets and a simple node. */
@NullMarked
package synod.server.gateway;

import org.jspecify.annotations.NullMarked;
