package synod.client.lock;

import synod.resilience.Environment;
import synod.resilience.RetryBudget;

/**
 * Chooses the pause before a call that a busy master has refused is sent again. Calls never fail for this reason, so an empty retry
 * budget makes the pause long. Thread-safe.
 */
final class BusyPauses {
    private static final long SHORT_MILLIS = 50;
    private static final long LONG_MILLIS = 1_000;

    private final Environment environment;
    private final RetryBudget budget;

    BusyPauses(Environment environment) {
        this.environment = environment;
        this.budget = new RetryBudget(environment);
    }

    /** Counts the first attempt of a call. */
    void onCall() {
        budget.onCall();
    }

    /** Returns the next pause. It is random, so that calls that were refused together do not return together. */
    long nextMillis() {
        return (long) ((budget.tryTake() ? SHORT_MILLIS : LONG_MILLIS) * (0.5 + environment.random()));
    }
}
