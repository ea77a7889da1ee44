package synod.resilience;

/** Algorithm that adapts the number of concurrent calls to the latency of a service. */
public enum LimitRule {
    /**
     * Compares the latency with its average of the last ten minutes. It suits calls of different cost. It accepts a queue at the
     * service, and after some minutes it takes a higher latency as normal.
     */
    GRADIENT,
    /**
     * Compares the latency with its minimum, and lets 3 to 6 calls wait at the service. It suits calls of equal cost, and is too
     * strict for others. Every 30 seconds it halves the limit for one second, to measure the minimum again.
     */
    VEGAS
}
