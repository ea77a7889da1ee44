/**
 * Simulation of the commit protocols. {@link synod.sim.commit.CommitCluster} contains the processes with their network, disks,
 * clocks and resources. Unit tests control it step by step, other tests try all orders of messages or all crashes, and {@link
 * synod.sim.commit.CommitWorld} makes random runs. {@link synod.sim.commit.OutcomeChecker} checks the rules AC1 to AC4.
 *
 * <p><b>Time.</b> Each process has its own clock, and its timer can expire at any step. An fsync takes no time. A crash can
 * happen before any effect, and loses the records that no fsync covers.
 */
@NullMarked
package synod.sim.commit;

import org.jspecify.annotations.NullMarked;
