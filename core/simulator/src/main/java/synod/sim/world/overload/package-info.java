/** The workload of greedy clients on servers with little memory. */
@NullMarked
package synod.sim.world.overload;

import org.jspecify.annotations.NullMarked;
