/**
 * Counts the work of the event loop without a clock.
 *
 * <p>The count is neither replicated nor stored, and no result of a command may depend on it.
 */
@NullMarked
package synod.service.work;

import org.jspecify.annotations.NullMarked;
