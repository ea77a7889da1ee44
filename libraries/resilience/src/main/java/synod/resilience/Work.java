package synod.resilience;

import java.util.concurrent.CompletableFuture;

/** Code of a command that calls the service once. */
@FunctionalInterface
interface Work<A, R> {
    /** Starts an attempt. To cancel the future ends the attempt, if the code supports it. */
    CompletableFuture<R> start(A argument) throws Exception;
}
