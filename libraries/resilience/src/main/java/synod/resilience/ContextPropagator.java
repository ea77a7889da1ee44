package synod.resilience;

import java.util.function.UnaryOperator;

/**
 * Carries the context of a caller, such as its user or its trace, to the threads that work for its call. For OpenTelemetry, it is
 * {@code () -> Context.current()::wrap}.
 *
 * @see CommandBuilder#propagate
 */
@FunctionalInterface
public interface ContextPropagator {
    /**
     * Reads the context of the current thread.
     *
     * @return wraps a task, so that it sets the context, runs, and then restores the former context of its thread. That can be the
     *     thread of the caller
     */
    UnaryOperator<Runnable> capture();

    /** Returns a propagator for one thread-local variable. */
    static <T> ContextPropagator of(ThreadLocal<T> variable) {
        return () -> {
            T captured = variable.get();
            return task -> () -> {
                T former = variable.get();
                variable.set(captured);
                try {
                    task.run();
                } finally {
                    variable.set(former);
                }
            };
        };
    }
}
