/** The data folder of a server, and the space on its volumes. */
@NullMarked
package synod.server.data;

import org.jspecify.annotations.NullMarked;
