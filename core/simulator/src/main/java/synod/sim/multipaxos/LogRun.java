package synod.sim.multipaxos;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Result of a simulation of the log.
 *
 * @param failure the violated rule or another error, or null
 * @param events number of simulated events
 * @param simulatedNanos simulated time
 * @param nodes number of nodes
 * @param chosen number of chosen slots
 * @param membershipChanges number of chosen memberships after the first one
 * @param faults number of faults of each kind
 * @param traceHash digest of all events; two runs with different events have different digests
 */
public record LogRun(
        long seed,
        @Nullable Throwable failure,
        long events,
        long simulatedNanos,
        int nodes,
        long chosen,
        int membershipChanges,
        Map<FaultKind, Long> faults,
        long traceHash) {
    /** Creates the result of a simulation without changes of the membership. */
    public LogRun(
            long seed,
            @Nullable Throwable failure,
            long events,
            long simulatedNanos,
            int nodes,
            long chosen,
            Map<FaultKind, Long> faults,
            long traceHash) {
        this(seed, failure, events, simulatedNanos, nodes, chosen, 0, faults, traceHash);
    }

    /** Returns true if no rule was violated. */
    public boolean isGood() {
        return failure == null;
    }
}
