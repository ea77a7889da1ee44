package synod.resilience;

/** State of a circuit breaker. */
public enum BreakerState {
    /** All calls pass, and the breaker counts their results. */
    CLOSED,
    /** No call passes until the wait is over. */
    OPEN,
    /** A few calls pass as probes. Their results close the breaker or open it again. */
    HALF_OPEN
}
