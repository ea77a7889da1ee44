/**
 * The commands, replies and rules of the outcome registry, which transaction managers and servers share. The state machine is
 * in {@code synod.service.outcomes}.
 */
@NullMarked
package synod.registry;

import org.jspecify.annotations.NullMarked;
