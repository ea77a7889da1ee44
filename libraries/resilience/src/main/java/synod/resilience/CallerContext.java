package synod.resilience;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;

/** The context that the propagators of a command have captured for one call. */
record CallerContext(List<UnaryOperator<Runnable>> wrappers) {
    private static final CallerContext EMPTY = new CallerContext(List.of());

    static CallerContext capture(List<ContextPropagator> propagators) {
        return propagators.isEmpty()
                ? EMPTY
                : new CallerContext(
                        propagators.stream().map(ContextPropagator::capture).toList());
    }

    /** Runs code of the application on this thread, inside the context. */
    <T> T call(Callable<T> code) throws Exception {
        if (wrappers.isEmpty()) {
            return code.call();
        }
        FutureTask<T> result = new FutureTask<>(code);
        Runnable task = result;
        for (UnaryOperator<Runnable> wrapper : wrappers) {
            task = wrapper.apply(task);
        }
        task.run();
        if (!result.isDone()) {
            throw new IllegalStateException("a ContextPropagator has not run its task");
        }
        try {
            return result.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }
}
