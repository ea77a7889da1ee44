/**
 * Simulation of ZAB: ensembles of {@link synod.zab.Zab} cores with journals in memory. One seed decides all faults.
 *
 * <p>{@link synod.sim.zab.ZabSimulation} runs one seed in two steps. First random faults happen, and the checker looks for
 * violated rules (safety). Then a quorum runs without faults, while other voters may be stopped, and must work again
 * within a minute (liveness).
 *
 * <p>{@code ZabNetwork} keeps the order of messages on a connection, as TCP does. A lost message ends its connection.
 * {@code ZabChecker} sees the disks and the delivered transactions of all servers. It does not use the state of the cores.
 *
 * <p>{@link synod.sim.zab.ZabWorld} has presets of a world with complete servers instead, and with faults that aim at ZAB and at a switch of the protocol.
 */
@NullMarked
package synod.sim.zab;

import org.jspecify.annotations.NullMarked;
