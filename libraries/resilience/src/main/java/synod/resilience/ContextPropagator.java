package synod.resilience;

import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Carries the context of a caller, such as its user or its trace, to the threads that work for its call. For OpenTelemetry, it is
 * {@code () -> Context.current()::wrap}.
 *
 * <p>A command with {@link CommandBuilder#fallbackToLastGood} must know which callers may get each other's answers. So it takes only the
 * results of {@link #of}, {@link #keyedBy} and {@link #shared}.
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

    /**
     * Returns a propagator whose callers get each other's last good answers only if their keys are equal.
     *
     * @param key reads a value of the current thread, such as the name of its user. The value must be immutable, and have its own {@code
     *     equals}. Otherwise it could be one object that stands for several users in turn, so the call gets no last good answer
     */
    static ContextPropagator keyedBy(Supplier<? extends @Nullable Object> key, ContextPropagator propagator) {
        return new KeyedPropagator(key, propagator);
    }

    /** Returns a propagator for a context that no answer depends on, such as a trace. All callers share the last good answers. */
    static ContextPropagator shared(ContextPropagator propagator) {
        return keyedBy(() -> null, propagator);
    }

    /** Returns a propagator for one thread-local variable, whose value is the key of {@link #keyedBy}. */
    static <T> ContextPropagator of(ThreadLocal<T> variable) {
        return keyedBy(variable::get, () -> {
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
        });
    }
}
