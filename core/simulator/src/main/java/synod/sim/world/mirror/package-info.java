/** Several ensembles with one time, the line between them, and the workloads and checks of mirrors. */
@NullMarked
package synod.sim.world.mirror;

import org.jspecify.annotations.NullMarked;
