/** The workload of a rolling upgrade. */
@NullMarked
package synod.sim.world.upgrade;

import org.jspecify.annotations.NullMarked;
