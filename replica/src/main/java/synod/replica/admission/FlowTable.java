package synod.replica.admission;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import synod.tree.Identity;

/** The flows of the principals that have waiting requests, or that have used a part of a limit. */
final class FlowTable {
    private final LimitTable limits;
    private final Map<Identity, Flow> flows = new LinkedHashMap<>();
    private long nextNumber;

    // The counts of the flows that were removed.
    private long earlierAsked;
    private long earlierExceeded;

    FlowTable(LimitTable limits) {
        this.limits = limits;
    }

    /** Adds a connection to the flow of a principal, and returns that flow. */
    Flow join(Identity principal, int servers) {
        Flow flow = flows.get(principal);
        if (flow == null) {
            flow = new Flow(principal, nextNumber++);
            flows.put(principal, flow);
            limits.share(1.0 / servers);
            limits.apply(flow);
        }
        flow.clients++;
        return flow;
    }

    /** Moves a connection to another flow if its client has logged in. */
    void update(HeldClient client, int servers) {
        if (!client.flow.principal.equals(client.view.principal())) {
            leave(client.flow, true);
            client.flow = join(client.view.principal(), servers);
        }
    }

    /**
     * Removes a connection from its flow.
     *
     * @param isContended true if other clients wait. The flow then stays for a while, because a new flow would go before them each time
     */
    void leave(Flow flow, boolean isContended) {
        if (--flow.clients == 0 && flow.budgets.isEmpty() && !isContended) {
            flows.remove(flow.principal);
        }
    }

    /** Removes the flows without connections whose limits are unused. */
    void removeIdle(long now) {
        for (Iterator<Flow> all = flows.values().iterator(); all.hasNext(); ) {
            Flow flow = all.next();
            if (flow.clients == 0 && RateBudget.areFull(flow.budgets, now)) {
                all.remove();
                for (RateBudget budget : flow.budgets) {
                    earlierAsked += budget.asked;
                    earlierExceeded += budget.exceeded;
                }
            }
        }
    }

    /** Returns the use of all budgets. The clients that have left count together, so that short sessions are not invisible. */
    List<AdmissionStats.Usage> usage() {
        List<AdmissionStats.Usage> usage = new ArrayList<>();
        if (earlierAsked > 0) {
            usage.add(new AdmissionStats.Usage("(earlier clients)", 0, 0, earlierAsked, earlierExceeded, 0));
        }
        budgets().forEach(budget -> usage.add(budget.usage()));
        return usage;
    }

    /** Reads the limits again, and applies them to all flows. */
    void loadLimits(int servers) {
        limits.share(1.0 / servers);
        limits.load();
        flows.values().forEach(limits::apply);
    }

    /** Returns the budgets of all subtrees and flows. */
    List<RateBudget> budgets() {
        List<RateBudget> all = new ArrayList<>(limits.subtreeBudgets());
        flows.values().forEach(flow -> all.addAll(flow.budgets));
        return all;
    }
}
