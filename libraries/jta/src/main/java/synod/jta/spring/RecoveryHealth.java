package synod.jta.spring;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import synod.jta.RecoveryStatus;
import synod.jta.RecoveryStatus.State;
import synod.jta.SynodTransactions;
import synod.jta.TransactionMetrics;

/**
 * The content of the health indicator, without the types of Actuator, which differ between Spring Boot 3 and 4.
 *
 * @param status a status code of Actuator
 */
record RecoveryHealth(String status, Map<String, Object> details) {
    /**
     * Actuator leaves this status out of the overall health until the application ranks it. DOWN would make a load balancer drop all
     * instances of an application whose commits work, as soon as it updates this library.
     */
    private static final String FAILING = "FAILING";

    /** Reads the results of the last pass, so a health check never waits for a resource. */
    static RecoveryHealth of(Iterable<SynodTransactions> managers) {
        Set<State> states = EnumSet.of(State.UP);
        Map<String, String> resources = new TreeMap<>();
        int unfinished = 0;
        for (SynodTransactions manager : managers) {
            for (Map.Entry<String, RecoveryStatus> each :
                    manager.recoveryStatus().entrySet()) {
                states.add(each.getValue().state());
                resources.merge(each.getKey(), each.getValue().detail(), (first, second) -> first + "; " + second);
            }
            TransactionMetrics metrics = manager.metrics();
            unfinished += metrics.inDoubt() + metrics.damaged();
        }
        // Without a scan of every resource, a count of 0 proves nothing.
        Object count = unfinished == 0 && Collections.max(states) != State.UP ? "unknown" : unfinished;
        if (unfinished > 0) {
            // An account may list a branch that it cannot finish, and a scan does not show that.
            states.add(State.UNKNOWN);
        }
        State worst = Collections.max(states);
        return new RecoveryHealth(
                worst == State.DOWN ? FAILING : worst.name(),
                Map.of("resources", resources, "unfinishedBranches", count));
    }
}
