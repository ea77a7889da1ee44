/** Workloads that read the data of an ensemble from its disks: backups, recovery, and the history of znodes. */
@NullMarked
package synod.sim.world.backup;

import org.jspecify.annotations.NullMarked;
