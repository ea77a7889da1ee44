/**
 * Clients with the timers of ZooKeeper's library, and episodes of faults at the servers that they use. The clients record only what they
 * see, and {@link synod.check.GuaranteeChecker} judges that.
 */
@NullMarked
package synod.sim.world.guarantees;

import org.jspecify.annotations.NullMarked;
