/** The workload of an operator who changes the members. */
@NullMarked
package synod.sim.world.members;

import org.jspecify.annotations.NullMarked;
