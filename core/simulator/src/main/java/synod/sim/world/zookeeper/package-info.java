/** Workloads of ZooKeeper's clients: keys, watches, sessions, subtrees and large values. */
@NullMarked
package synod.sim.world.zookeeper;

import org.jspecify.annotations.NullMarked;
