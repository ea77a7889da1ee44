package synod.kernel;

/**
 * Protocol as a single-threaded object without input or output. An event goes in, and the core calls its {@link
 * Effects}.
 *
 * <p>The same restored state and the same sequence of {@code (now, event)} cause the same effects and the same state. A
 * core uses nothing except its arguments.
 *
 * @param <E> events
 * @param <M> messages
 * @param <R> durable records
 * @param <V> delivered values
 */
public interface Core<E, M, R, V> {
    /**
     * Handles an event. Only this method changes the core.
     *
     * @param now monotonic nanoseconds on this node's clock; never less than in an earlier call
     * @param out receives the effects; valid only during the call
     */
    void step(long now, E event, Effects<M, R, V> out);

    /** Returns the time at which the next tick is due, on the clock of {@link #step}, or {@link Long#MAX_VALUE}. */
    long deadline();
}
