/** Workloads for servers that begin with ZAB: their faults, their clients, and the operator that switches the protocol. */
@NullMarked
package synod.sim.world.migration;

import org.jspecify.annotations.NullMarked;
