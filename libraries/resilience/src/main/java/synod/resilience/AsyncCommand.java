package synod.resilience;

import java.util.concurrent.CompletableFuture;

/** Command whose code does not block, so that a caller can continue while the call is in progress. */
public final class AsyncCommand<A, R> extends Command<A, R> {
    AsyncCommand(CommandParts<A, R> parts) {
        super(parts);
    }

    /**
     * Calls the service. The future fails with a {@link CommandException}. To cancel the future ends the call.
     */
    public CompletableFuture<CallResult<R>> start(A argument) {
        return begin(argument, parts().environment()::execute);
    }
}
