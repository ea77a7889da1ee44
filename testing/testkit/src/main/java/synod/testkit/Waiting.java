package synod.testkit;

import java.util.concurrent.locks.LockSupport;

/** Delays that are faults themselves. Tests must not use them to wait for a condition. */
public final class Waiting {
    private Waiting() {}

    /** @param nanos of {@link System#nanoTime} */
    public static void until(long nanos) {
        for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
