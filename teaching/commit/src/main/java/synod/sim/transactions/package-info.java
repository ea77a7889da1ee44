/**
 * Simulation of participants with stores, journals and disks. {@link synod.sim.transactions.BankWorld} transfers money between
 * three of them with each commit protocol, with faults of processes, disks and the network, and checks the total.
 *
 * <p>{@code synod.sim.commit} simulates the protocols alone, which is much faster.
 */
@NullMarked
package synod.sim.transactions;

import org.jspecify.annotations.NullMarked;
