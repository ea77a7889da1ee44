/**
 * Measures the load of a server, and limits the work of one turn and the writes in the log.
 *
 * <p>This package knows no single client. Its parent decides which requests wait. Nothing here is durable.
 */
@NullMarked
package synod.service.flow.load;

import org.jspecify.annotations.NullMarked;
