/** Questions that a server asks the other servers before its start, while it has no node. */
@NullMarked
package synod.server.loop.visit;

import org.jspecify.annotations.NullMarked;
