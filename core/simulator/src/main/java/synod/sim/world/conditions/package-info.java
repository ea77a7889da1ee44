/** Ensembles with default settings on long links and slow disks. Such conditions last, so no timer may depend on their end. */
@NullMarked
package synod.sim.world.conditions;

import org.jspecify.annotations.NullMarked;
