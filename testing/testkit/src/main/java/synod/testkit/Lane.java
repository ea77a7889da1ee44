package synod.testkit;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** One direction of a link. It computes the times of bytes, and all connections share its bandwidth. */
public final class Lane {
    /** The times at which bytes have left the sender, and reach the receiver. */
    record Passage(long sentNanos, long arrivalNanos) {}

    private final RandomGenerator random;
    private LinkQuality quality = LinkQuality.LOCAL;
    private long busyUntilNanos = Long.MIN_VALUE;
    private long lastArrivalNanos = Long.MIN_VALUE;
    private boolean isHeld;
    private int resetsPerThousand;

    Lane(RandomGenerator random) {
        this.random = random;
    }

    /** Sets the delay and bandwidth for bytes that are sent from now on. */
    public synchronized void change(LinkQuality next) {
        quality = next;
    }

    synchronized long roundTripNanos() {
        return TimeUnit.MILLISECONDS.toNanos(quality.roundTripMillis());
    }

    /** Sends bytes. They never overtake earlier ones. */
    synchronized Passage send(long nowNanos, int bytes) {
        long bits = quality.bitsPerSecond();
        busyUntilNanos =
                Math.max(nowNanos, busyUntilNanos) + (bits == 0 ? 0 : TimeUnit.SECONDS.toNanos(8L * bytes) / bits);
        long jitter = random.nextLong(TimeUnit.MILLISECONDS.toNanos(quality.jitterMillis()) + 1);
        lastArrivalNanos = Math.max(lastArrivalNanos, busyUntilNanos + (roundTripNanos() + jitter) / 2);
        return new Passage(busyUntilNanos, lastArrivalNanos);
    }

    /** Stops or continues all deliveries. Held bytes arrive later, as with TCP after a loss of packets. */
    public synchronized void hold(boolean holds) {
        isHeld = holds;
        notifyAll();
    }

    synchronized void resets(int perThousand) {
        resetsPerThousand = perThousand;
    }

    /** Returns true if the next chunk resets its connection instead of arriving. */
    synchronized boolean drawsReset() {
        return resetsPerThousand > 0 && random.nextInt(1_000) < resetsPerThousand;
    }

    synchronized void awaitOpen() throws InterruptedException {
        while (isHeld) {
            wait();
        }
    }
}
