package synod.resilience;

/** Result of one read in a batch: a value, or an error that concerns only this read. */
public sealed interface BatchItem<V> {
    /** Answer to a read. */
    record Found<V>(V value) implements BatchItem<V> {}

    /** Error of a read, such as a missing permission. The service is healthy, so the circuit breaker does not count it. */
    record Failed<V>(Exception error) implements BatchItem<V> {}
}
