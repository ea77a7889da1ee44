package synod.resilience;

import java.util.concurrent.TimeUnit;

/**
 * Finds the number of concurrent calls that a service can process without a queue. The limit falls when answers take longer
 * than usual, and rises slowly otherwise. The algorithm is Gradient2 of Netflix' concurrency-limits.
 */
final class AdaptiveLimit {
    static final int MIN = 4;
    static final int MAX = 200;

    private static final int START = 20;
    private static final long WINDOW = TimeUnit.SECONDS.toNanos(1);
    private static final int MIN_SAMPLES = 10;
    private static final double LONG_WINDOWS = 600;
    private static final double TOLERANCE = 1.5;
    private static final double SMOOTHING = 0.2;
    private static final double REFUSED_FACTOR = 0.9;

    static final long CALM_AFTER = TimeUnit.SECONDS.toNanos(10);

    private double limit = START;
    private long calmNanos;
    private double usualNanos;
    private int windows;

    private long windowStart;
    private double sum;
    private int samples;
    private int mostRunning;
    private boolean wasRefused;

    AdaptiveLimit(long now) {
        calmNanos = now;
        windowStart = now;
    }

    synchronized double limit() {
        return limit;
    }

    /** Returns true if the limit fell in the last 10 seconds. */
    synchronized boolean hasFallen(long now) {
        return now - calmNanos < 0;
    }

    /** Records a finished attempt. A timeout counts with its whole duration. */
    synchronized void record(long now, long nanos, CallOutcome outcome, int running) {
        mostRunning = Math.max(mostRunning, running);
        if (outcome.isCounted()) {
            sum += nanos;
            samples++;
        } else if (outcome == CallOutcome.REFUSED && !wasRefused) {
            // All refusals of a window have the same cause.
            wasRefused = true;
            change(now, limit * REFUSED_FACTOR);
        }
        if (now - windowStart >= WINDOW && (samples >= MIN_SAMPLES || wasRefused)) {
            if (samples >= MIN_SAMPLES) {
                adapt(now, Math.max(1, sum / samples));
            }
            windowStart = now;
            sum = 0;
            samples = 0;
            mostRunning = 0;
            wasRefused = false;
        }
    }

    private void adapt(long now, double nanos) {
        double next = nextByGradient(nanos);
        // An idle client learns nothing about the capacity of the service.
        if (!wasRefused && mostRunning >= limit / 2) {
            change(now, next);
        }
    }

    private void change(long now, double next) {
        if (next < limit) {
            calmNanos = now + CALM_AFTER;
        }
        limit = Math.max(MIN, Math.min(MAX, next));
    }

    private double nextByGradient(double nanos) {
        windows++;
        usualNanos += (nanos - usualNanos) / Math.min(windows, LONG_WINDOWS);
        if (usualNanos > 2 * nanos) {
            usualNanos *= 0.95;
        }
        double gradient = Math.max(0.5, Math.min(1, TOLERANCE * usualNanos / nanos));
        return (1 - SMOOTHING) * limit + SMOOTHING * (limit * gradient + 4);
    }
}
