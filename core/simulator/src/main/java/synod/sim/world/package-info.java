/**
 * Simulations of complete servers. Each node is a {@link synod.sim.host.SimServer}, which runs the production code on a simulated
 * disk. Clients use ZooKeeper's binary protocol. One seed determines all faults of the network, the disks, the
 * clocks and the processes.
 *
 * <p>A run has two phases. In the first phase faults occur, and only safety is checked. In the second phase a random majority of
 * the voters is healthy, and the other nodes are down or disconnected. The healthy nodes must then make progress within a time
 * limit.
 *
 * <p>The checkers share no code with the servers. {@link synod.sim.world.WorldChecker} checks the records, messages and states
 * of the nodes. Everything else comes from the list of {@link synod.sim.world.Workload}s of a world. Each has its clients and
 * checks in a package below this one, and {@code synod.sim.world.all} lets a seed choose among them.
 */
@NullMarked
package synod.sim.world;

import org.jspecify.annotations.NullMarked;
