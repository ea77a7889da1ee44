/** Tests of the lock service with a server, its port and clients in this process. */
@NullMarked
package synod.lockgateway;

import org.jspecify.annotations.NullMarked;
