package synod.resilience;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * One kind of call to a service, protected by a timeout, a circuit breaker and a limit for calls in progress. Create it once
 * and share it between threads.
 *
 * @param <A> type of the argument
 * @param <R> type of the answer
 */
public sealed class Command<A, R> permits AsyncCommand {
    private final CommandParts<A, R> parts;

    Command(CommandParts<A, R> parts) {
        this.parts = parts;
    }

    /**
     * Calls the service and waits for the value.
     *
     * @throws CommandException if there is no answer and no fallback
     */
    public R get(A argument) {
        return call(argument).value();
    }

    /**
     * Calls the service and waits for the answer.
     *
     * @throws CommandException if there is no answer and no fallback
     */
    public CallResult<R> call(A argument) {
        if (Thread.currentThread().isInterrupted()) {
            // The caller would not wait for the answer, so a write must not start.
            throw new CommandException(name(), CallOutcome.CANCELLED, 0, false, null);
        }
        // Later attempts and the fallback may block, so they run on this thread and not on that of a timer.
        LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        CompletableFuture<CallResult<R>> result = begin(argument, tasks::add);
        var unused = result.whenComplete((value, error) -> tasks.add(() -> {}));
        try {
            while (!result.isDone()) {
                parts.environment().take(tasks).run();
            }
            return result.get();
        } catch (InterruptedException e) {
            result.cancel(false);
            Thread.currentThread().interrupt();
            throw cancelled(e);
        } catch (CancellationException e) {
            throw cancelled(e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof CommandException error) {
                throw error;
            }
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw new IllegalStateException("unexpected error in " + name(), e.getCause());
        }
    }

    final CompletableFuture<CallResult<R>> begin(A argument, Executor runner) {
        return new Execution<>(parts, argument, runner).start();
    }

    private CommandException cancelled(Exception cause) {
        return new CommandException(
                name(), CallOutcome.CANCELLED, 0, parts.settings().mayWrite(), cause);
    }

    /** Returns the name of the command. */
    public String name() {
        return parts.settings().name();
    }

    /** Returns the circuit breaker, or null if the command has none. */
    public @Nullable Breaker breaker() {
        return parts.breaker();
    }

    CommandParts<A, R> parts() {
        return parts;
    }
}
