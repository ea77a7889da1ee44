package synod.resilience;

import java.time.Duration;

/**
 * Settings of a circuit breaker.
 *
 * @param window time for which a result counts, in whole seconds
 * @param minCalls results in the window that the breaker needs before it opens
 * @param failurePercent share of failed calls that opens the breaker
 * @param slowPercent share of slow calls that opens the breaker
 * @param firstWait time in the open state before the first probes; it doubles each time the probes fail
 * @param maxWait upper limit for the doubled waits
 * @param probes number of calls that pass in the half-open state
 * @param ramp time after which a closed breaker allows the full concurrency again
 */
public record BreakerSettings(
        Duration window,
        int minCalls,
        int failurePercent,
        int slowPercent,
        Duration firstWait,
        Duration maxWait,
        int probes,
        Duration ramp) {
    /**
     * Settings of commands that do not choose others.
     *
     * <p>The breaker opens if 50 % of at least 20 calls in 10 seconds have failed, or if 80 % were slow. It waits for 5, then 10, 20
     * and 30 seconds, each with a spread of 20 %. Two of three probes decide, and the full concurrency returns within 10 seconds.
     */
    public static final BreakerSettings DEFAULT = new BreakerSettings(
            Duration.ofSeconds(10),
            20,
            50,
            80,
            Duration.ofSeconds(5),
            Duration.ofSeconds(30),
            3,
            Duration.ofSeconds(10));

    /** Checks the values. */
    public BreakerSettings {
        check(
                window.toSeconds() >= 1 && window.equals(Duration.ofSeconds(window.toSeconds())),
                "window must be whole seconds");
        check(minCalls >= 1, "minCalls must be positive");
        check(failurePercent >= 1 && failurePercent <= 100, "failurePercent must be 1 to 100");
        check(slowPercent >= 1 && slowPercent <= 100, "slowPercent must be 1 to 100");
        check(firstWait.toMillis() >= 1, "firstWait must be at least 1 ms");
        check(maxWait.compareTo(firstWait) >= 0, "maxWait must not be shorter than firstWait");
        check(probes >= 1, "probes must be positive");
        check(!ramp.isNegative(), "ramp must not be negative");
    }

    private static void check(boolean isValid, String rule) {
        if (!isValid) {
            throw new IllegalArgumentException(rule);
        }
    }

    /** Returns these settings with another minimum of results and other shares that open the breaker. */
    public BreakerSettings opensAt(int newMinCalls, int newFailurePercent, int newSlowPercent) {
        return new BreakerSettings(
                window, newMinCalls, newFailurePercent, newSlowPercent, firstWait, maxWait, probes, ramp);
    }

    /** Returns these settings with other waits in the open state. */
    public BreakerSettings waits(Duration first, Duration max) {
        return new BreakerSettings(window, minCalls, failurePercent, slowPercent, first, max, probes, ramp);
    }
}
