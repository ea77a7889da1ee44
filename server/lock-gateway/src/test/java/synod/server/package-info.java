/** Tests of a whole server with its lock port. */
@NullMarked
package synod.server;

import org.jspecify.annotations.NullMarked;
