/** The workload of the lock service: holders, fenced resources and cached files. Their client is that of {@link synod.locking}. */
@NullMarked
package synod.sim.world.locks;

import org.jspecify.annotations.NullMarked;
