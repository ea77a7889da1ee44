package synod.resilience;

import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A propagator that can tell callers apart. See {@link ContextPropagator#keyedBy}. */
record KeyedPropagator(Supplier<? extends @Nullable Object> key, ContextPropagator propagator)
        implements ContextPropagator {
    @Override
    public UnaryOperator<Runnable> capture() {
        return propagator.capture();
    }
}
