package synod.sim.commit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Delivers the messages of a run in all possible orders. Orders that lead to the same states, journals and messages count as
 * one.
 */
final class DeliveryOrders {
    /**
     * Result of a search.
     *
     * @param runs number of runs
     * @param isComplete true if they cover all orders
     */
    record Result(int runs, boolean isComplete) {}

    private DeliveryOrders() {}

    /**
     * Tries all orders.
     *
     * @param beginning creates the cluster for a run, each time in the same state
     * @param maxRuns maximum number of runs
     */
    static <M, R> Result all(Supplier<CommitCluster<M, R>> beginning, int maxRuns) {
        Deque<List<Integer>> open = new ArrayDeque<>();
        Set<String> seen = new HashSet<>();
        open.push(List.of());
        int runs = 0;
        while (!open.isEmpty()) {
            if (runs >= maxRuns) {
                return new Result(runs, false);
            }
            List<Integer> choices = open.pop();
            CommitCluster<M, R> cluster = beginning.get();
            for (int choice : choices) {
                cluster.deliver(cluster.inFlight().get(choice), false);
            }
            runs++;
            if (!seen.add(state(cluster))) {
                continue;
            }
            for (int next = 0; next < cluster.inFlight().size(); next++) {
                List<Integer> longer = new ArrayList<>(choices);
                longer.add(next);
                open.push(longer);
            }
        }
        return new Result(runs, true);
    }

    private static <M, R> String state(CommitCluster<M, R> cluster) {
        StringBuilder state = new StringBuilder();
        cluster.nodes().forEach(node -> state.append(cluster.view(node)).append(cluster.journal(node)));
        cluster.inFlight().stream()
                .map(envelope -> envelope.from() + ">" + envelope.to() + envelope.message())
                .sorted()
                .forEach(state::append);
        return state.toString();
    }
}
