/** The workload of the outcome registry: decisions of transaction managers. */
@NullMarked
package synod.sim.world.outcomes;

import org.jspecify.annotations.NullMarked;
