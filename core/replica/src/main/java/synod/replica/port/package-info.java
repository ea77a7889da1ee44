/** The limits between the sockets of clients and the node. The client port of a server and the simulator both drive these classes. */
@NullMarked
package synod.replica.port;

import org.jspecify.annotations.NullMarked;
