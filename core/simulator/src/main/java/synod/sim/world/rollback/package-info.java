/** Disks that return to earlier copies, and the checks of the histories that result. */
@NullMarked
package synod.sim.world.rollback;

import org.jspecify.annotations.NullMarked;
