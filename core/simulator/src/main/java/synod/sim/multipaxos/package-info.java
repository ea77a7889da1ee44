/**
 * Simulation of the log alone: clusters of {@link synod.multipaxos.MultiPaxos} cores with journals in memory. One seed
 * decides all faults. This is much faster than a simulation of whole servers, so the rules of the log are tested with
 * many more seeds.
 *
 * <p>{@link synod.sim.multipaxos.LogSimulation} runs one seed in three steps. First the ensemble is formed. Then random
 * faults happen, and the checkers look for violated rules (safety). Finally a quorum runs without faults, while the
 * other nodes are stopped, and must work again within a minute (liveness).
 *
 * <p>The checkers see all nodes: {@code VoteLedger} knows the durable and the chosen values, {@code DigestChecker}
 * compares the states, and {@code ReadChecker} checks reads and leases.
 *
 * <p>The faults and their ranges are those of TigerBeetle. About half of the runs lack a given kind of fault (swarm
 * testing). Only so few disks are damaged that the others are a quorum, so the log must survive every run.
 */
@NullMarked
package synod.sim.multipaxos;

import org.jspecify.annotations.NullMarked;
