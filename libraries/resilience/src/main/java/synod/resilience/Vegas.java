package synod.resilience;

/** State of {@link LimitRule#VEGAS}, after L. Brakmo and L. Peterson, TCP Vegas (1995). Its owner synchronizes the access. */
final class Vegas {
    private static final int WINDOWS_PER_PROBE = 30;
    private static final int MIN_WAITING = 3;
    private static final int MAX_WAITING = 6;
    private static final int FAST_STEP = 4;

    private double minNanos = Double.MAX_VALUE;
    private int windows;

    /** Returns true if the current window measures the latency without a queue. The service may have become slower. */
    boolean isProbing() {
        return windows == WINDOWS_PER_PROBE - 1;
    }

    /** Ends a window with this mean latency, and returns the limit for a client that uses its limit. */
    double next(double limit, double nanos) {
        boolean wasProbing = isProbing();
        windows = (windows + 1) % WINDOWS_PER_PROBE;
        minNanos = wasProbing ? nanos : Math.min(minNanos, nanos);
        if (wasProbing) {
            return limit;
        }
        double waiting = limit * (1 - minNanos / nanos);
        if (waiting > MAX_WAITING) {
            return limit - (waiting - MIN_WAITING) / 2;
        }
        if (waiting < 1) {
            return limit + FAST_STEP;
        }
        return waiting < MIN_WAITING ? limit + 1 : limit;
    }
}
