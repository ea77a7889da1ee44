/** The workload that switches the protocol of a world between ZAB and Multi-Paxos. */
@NullMarked
package synod.sim.world.migration;

import org.jspecify.annotations.NullMarked;
