/**
 * Real servers with default timers under faults, judged only by the history of their clients.
 *
 * <p>{@code Trial} is one run. {@code FaultRound} causes the faults of a {@code Schedule} in an {@code Ensemble}, while the clients of
 * a {@code Crowd} record their history. {@link synod.check.GuaranteeChecker} judges it, as it judges the simulator.
 */
@NullMarked
package synod.it.guarantees;

import org.jspecify.annotations.NullMarked;
