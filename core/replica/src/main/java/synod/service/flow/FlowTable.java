package synod.service.flow;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToIntFunction;
import synod.kernel.LongMap;
import synod.tree.Identity;

/** The flows of the principals that have waiting requests. In an overload step, it also finds the connections that cause the load. */
final class FlowTable {
    /** Work counts as recent for about this time. */
    private static final double RECENT_NANOS = 1e9;

    /** A flow is a cause of the load if it has at least this part of the work of the busiest one, and so is a connection in its flow. */
    private static final double CAUSE = 0.25;

    private final ToIntFunction<Identity> weights;
    private final Map<Identity, Flow> flows = new LinkedHashMap<>();
    private long nextNumber;

    FlowTable(ToIntFunction<Identity> weights) {
        this.weights = weights;
    }

    /** Adds a connection to the flow of a principal, and returns that flow. */
    Flow join(Identity principal) {
        Flow flow = flows.get(principal);
        if (flow == null) {
            flow = new Flow(principal, nextNumber++);
            flow.weight = weights.applyAsInt(principal);
            flows.put(principal, flow);
        }
        flow.clients++;
        return flow;
    }

    /** Moves a connection to another flow if its client has logged in. */
    void update(HeldClient client) {
        if (!client.flow.principal.equals(client.view.principal())) {
            leave(client.flow, true);
            client.flow = join(client.view.principal());
        }
    }

    /**
     * Removes a connection from its flow.
     *
     * @param isContended true if other clients wait. The flow then stays for a while, because a new flow would go before them each time
     */
    void leave(Flow flow, boolean isContended) {
        if (--flow.clients == 0 && !isContended) {
            flows.remove(flow.principal);
        }
    }

    /** Removes the flows without connections. */
    void removeIdle() {
        flows.values().removeIf(flow -> flow.clients == 0);
    }

    void onLimitsChanged() {
        flows.values().forEach(flow -> flow.weight = weights.applyAsInt(flow.principal));
    }

    /**
     * Marks the connections that are above their fair share. Many clients can have one address, so a connection must stand out in its
     * flow too.
     *
     * @param passedNanos the time since the last call
     * @param smallUnits a connection with less recent work is never marked
     */
    void markHeavy(LongMap<HeldClient> clients, long passedNanos, int smallUnits) {
        for (Flow flow : flows.values()) {
            flow.recentUnits = 0;
            flow.busiestUnits = 0;
        }
        double kept = RECENT_NANOS / (RECENT_NANOS + passedNanos);
        clients.forEach(client -> {
            client.recentUnits *= kept;
            client.flow.recentUnits += client.recentUnits / client.flow.weight;
            client.flow.busiestUnits = Math.max(client.flow.busiestUnits, client.recentUnits);
        });
        double busiest = 0;
        for (Flow flow : flows.values()) {
            busiest = Math.max(busiest, flow.recentUnits);
        }
        double heavyFlow = CAUSE * busiest;
        clients.forEach(client -> client.isHeavy = client.flow.recentUnits >= heavyFlow
                && client.recentUnits >= Math.max(smallUnits, CAUSE * client.flow.busiestUnits));
    }
}
