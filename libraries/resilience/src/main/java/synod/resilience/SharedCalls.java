package synod.resilience;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import synod.resilience.CommandStats.Counter;

/** Lets equal reads that are in progress at the same time share one call. */
final class SharedCalls<A, R> {
    private final Map<A, CompletableFuture<CallResult<R>>> running = new ConcurrentHashMap<>();
    private final CommandStats stats;
    private final UnaryOperator<R> copy;

    SharedCalls(CommandStats stats, UnaryOperator<R> copy) {
        this.stats = stats;
        this.copy = copy;
    }

    /** Joins a call with an equal argument, or starts one. A caller that cancels its future does not affect the others. */
    CompletableFuture<CallResult<R>> join(A argument, Supplier<CompletableFuture<CallResult<R>>> start) {
        CompletableFuture<CallResult<R>> shared = new CompletableFuture<>();
        CompletableFuture<CallResult<R>> earlier = running.putIfAbsent(argument, shared);
        if (earlier != null) {
            stats.count(Counter.COLLAPSED_REQUESTS);
            return earlier.thenApply(answer -> copied(answer).joined());
        }
        var unused = start.get().whenComplete((answer, error) -> {
            running.remove(argument, shared);
            if (error == null) {
                shared.complete(answer);
            } else {
                shared.completeExceptionally(error);
            }
        });
        return shared.thenApply(this::copied);
    }

    private CallResult<R> copied(CallResult<R> answer) {
        return answer.with(copy.apply(answer.value()));
    }
}
