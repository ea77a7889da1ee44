/** Tests of the participant's store, journal and locks with simulated disks. */
@NullMarked
package synod.sim.transactions;

import org.jspecify.annotations.NullMarked;
