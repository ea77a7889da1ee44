package synod.client.lock;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Exponential backoff with jitter, so that a lasting failure floods neither the master nor the log. For one thread. */
final class RetryPauses {
    private static final long FIRST_MILLIS = 500;
    private static final long MAX_MILLIS = 5_000;

    private long millis = FIRST_MILLIS;
    private long attemptNanos = System.nanoTime();

    void pause() throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(nextMillis(System.nanoTime()));
    }

    /** Returns the next pause. An attempt that outlasted the longest pause floods nothing, so the backoff starts again. */
    long nextMillis(long nowNanos) {
        if (TimeUnit.NANOSECONDS.toMillis(nowNanos - attemptNanos) > MAX_MILLIS) {
            reset();
        }
        long pause = ThreadLocalRandom.current().nextLong(millis / 2, millis);
        millis = Math.min(2 * millis, MAX_MILLIS);
        attemptNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(pause);
        return pause;
    }

    void reset() {
        millis = FIRST_MILLIS;
    }
}
