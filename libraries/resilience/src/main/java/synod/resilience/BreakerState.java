package synod.resilience;

/** State of a circuit breaker. */
public enum BreakerState {
    /** All calls pass, and the breaker counts their results. */
    CLOSED,
    /** No call passes until the wait is over. */
    OPEN,
    /** A few calls pass as probes. Their results close the breaker or open it again. */
    HALF_OPEN,
    /** No call passes until an operator changes the state. */
    FORCED_OPEN,
    /** All calls pass, and the breaker counts nothing. */
    DISABLED,
    /** All calls pass. The breaker counts their results but never opens. */
    METRICS_ONLY;

    /** Returns true if the breaker holds back calls. */
    public boolean isOpen() {
        return this == OPEN || this == HALF_OPEN || this == FORCED_OPEN;
    }
}
