/** Virtual time: a queue of future events. Their order depends only on their times and the order in which they were added. */
@NullMarked
package synod.sim.time;

import org.jspecify.annotations.NullMarked;
