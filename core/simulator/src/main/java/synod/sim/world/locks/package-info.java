/** The workload of the lock service: holders, fenced resources and cached files. */
@NullMarked
package synod.sim.world.locks;

import org.jspecify.annotations.NullMarked;
