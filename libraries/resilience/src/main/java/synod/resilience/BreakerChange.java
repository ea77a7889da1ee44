package synod.resilience;

import java.time.Duration;

/**
 * Change of the state of a circuit breaker, with the results that caused it.
 *
 * @param breaker name of the breaker
 * @param calls counted results in the window, or of the probes
 * @param failed number of failed calls among them
 * @param slow number of slow calls among them
 * @param openFor time until the first probe, or zero if the breaker is not open
 */
public record BreakerChange(
        String breaker, BreakerState from, BreakerState to, int calls, int failed, int slow, Duration openFor) {}
