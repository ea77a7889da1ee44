/** Lets a seed choose any set of workloads for one world. */
@NullMarked
package synod.sim.world.all;

import org.jspecify.annotations.NullMarked;
