package synod.resilience;

import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** Interrupts the thread of a caller if its code runs for too long. The interrupt ends with the code. */
final class TimedInterrupt {
    private final Thread thread = Thread.currentThread();
    private boolean hasEnded;
    private boolean hasInterrupted;

    private TimedInterrupt() {}

    /**
     * Runs code on this thread. An answer counts even if it is late.
     *
     * @throws TimeoutException if the code fails after the interrupt
     */
    static <R> R call(Environment environment, long nanos, Callable<R> code) throws Exception {
        TimedInterrupt interrupt = new TimedInterrupt();
        Runnable timer = environment.schedule(nanos, interrupt::fire);
        try {
            return code.call();
        } catch (BadRequestException | RefusedException e) {
            // These are answers of the service.
            throw e;
        } catch (Exception e) {
            if (!interrupt.end()) {
                throw e;
            }
            TimeoutException timeout = new TimeoutException("interrupted after the timeout");
            timeout.initCause(e);
            throw timeout;
        } finally {
            timer.run();
            interrupt.end();
        }
    }

    private synchronized void fire() {
        // The caller must still see an interrupt of another thread afterwards.
        if (!hasEnded && !thread.isInterrupted()) {
            hasInterrupted = true;
            thread.interrupt();
        }
    }

    /** Returns true if the time was over. */
    private synchronized boolean end() {
        if (hasInterrupted && !hasEnded) {
            Thread.interrupted();
        }
        hasEnded = true;
        return hasInterrupted;
    }
}
