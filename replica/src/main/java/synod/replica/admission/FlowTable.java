package synod.replica.admission;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import synod.tree.Identity;

/** The flows of the principals that have waiting requests, or that have used a part of a limit. */
final class FlowTable {
    private final LimitTable limits;
    private final Map<Identity, Flow> flows = new LinkedHashMap<>();
    private long nextNumber;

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
        flows.values().removeIf(flow -> flow.clients == 0 && RateBudget.areFull(flow.budgets, now));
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
