package synod.service.flow;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The connections whose first request waits for a rate limit. The connections of one limit take turns. */
final class LimitQueues {
    /** Budgets for which a connection waits. */
    private final List<RateBudget> blocking = new ArrayList<>();

    /** Connections without a session. Their requests would all run together with the connect request, before any login. */
    private final List<HeldClient> joining = new ArrayList<>();

    private final Consumer<HeldClient> retry;
    private boolean areLimitsNew;

    /** @param retry checks the limits of a connection again; it may add the connection to another budget */
    LimitQueues(Consumer<HeldClient> retry) {
        this.retry = retry;
    }

    void add(HeldClient client, RateBudget full) {
        if (full.waiting.isEmpty()) {
            blocking.add(full);
        }
        full.waiting.addLast(client);
        client.hasWaited = true;
    }

    void awaitSession(HeldClient client) {
        joining.add(client);
    }

    void remove(HeldClient client) {
        joining.remove(client);
        blocking.removeIf(budget -> budget.waiting.remove(client) && budget.waiting.isEmpty());
    }

    /** A limit has changed, so the next release checks all connections. */
    void onLimitsChanged() {
        areLimitsNew = !blocking.isEmpty();
    }

    /** Checks the connections again whose limit allows a request. */
    void release(long now) {
        if (areLimitsNew) {
            areLimitsNew = false;
            List<HeldClient> waiting = new ArrayList<>();
            for (RateBudget budget : blocking) {
                waiting.addAll(budget.waiting);
                budget.waiting.clear();
            }
            blocking.clear();
            waiting.forEach(retry);
        }
        for (int i = joining.size() - 1; i >= 0; i--) {
            if (joining.get(i).view.session() != 0) {
                retry.accept(joining.remove(i));
            }
        }
        for (int i = blocking.size() - 1; i >= 0; i--) {
            RateBudget budget = blocking.get(i);
            while (!budget.waiting.isEmpty() && budget.allows(now)) {
                retry.accept(budget.waiting.removeFirst());
            }
            if (budget.waiting.isEmpty()) {
                blocking.remove(i);
            }
        }
    }

    /** Returns the earliest time at which a limit allows a waiting request. */
    long deadline(long now) {
        long due = Long.MAX_VALUE;
        for (int i = 0; i < joining.size(); i++) {
            due = joining.get(i).view.session() != 0 ? now : due;
        }
        for (RateBudget budget : blocking) {
            due = Math.min(due, budget.readyNanos());
        }
        return due;
    }
}
