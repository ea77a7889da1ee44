package synod.service.flow;

import java.util.ArrayList;
import java.util.List;

/** The budgets of one session or connection. */
final class LimitedClient {
    /** The identities of the client, each as {@code scheme:id}; none if it has no limits. */
    final List<String> names;

    final List<RateBudget> rates = new ArrayList<>(0);
    final List<CountBudget> sessions = new ArrayList<>(0);
    final List<CountBudget> watches = new ArrayList<>(0);

    LimitedClient(List<String> names) {
        this.names = names;
    }

    void add(LimitBudget budget) {
        budget.users++;
        if (budget instanceof RateBudget rate) {
            rates.add(rate);
        } else {
            (budget.measure == LimitMeasure.SESSIONS ? sessions : watches).add((CountBudget) budget);
        }
    }

    /** Stops using all budgets. */
    void release() {
        rates.forEach(budget -> budget.users--);
        sessions.forEach(budget -> budget.users--);
        watches.forEach(budget -> budget.users--);
        rates.clear();
        sessions.clear();
        watches.clear();
    }

    /** Adds the session of this client, and its watches, to a count. */
    void count(int watchCount) {
        sessions.forEach(budget -> budget.used++);
        watches.forEach(budget -> budget.used += watchCount);
    }
}
