package synod.jta.spring;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import synod.jta.RecoveryStatus;
import synod.jta.RecoveryStatus.State;
import synod.jta.SynodTransactions;
import synod.jta.TransactionMetrics;

/** The health indicator for the recovery of all managers. */
record RecoveryHealth(Iterable<SynodTransactions> managers) implements HealthIndicator {
    /**
     * Actuator leaves this status out of the overall health until the application ranks it. DOWN would make a load balancer drop all
     * instances of an application whose commits work, as soon as it updates this library.
     */
    private static final String FAILING = "FAILING";

    /** Reads the results of the last pass, so a health check never waits for a resource. */
    @Override
    public Health health() {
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
        return Health.status(worst == State.DOWN ? FAILING : worst.name())
                .withDetail("resources", resources)
                .withDetail("unfinishedBranches", count)
                .build();
    }
}
