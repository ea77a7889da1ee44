package synod.jta;

import org.jspecify.annotations.Nullable;

/**
 * The thread that is in a call at a connection. The driver of PostgreSQL lets each call wait for the end of an open COPY, and only an
 * interrupt ends that wait, even if the connection is closed. No such interrupt outlasts the call, because it would harm embedded
 * databases and the application.
 */
final class RunningCall {
    private @Nullable Thread caller;
    private boolean hasInterrupted;

    synchronized void begin() {
        caller = Thread.currentThread();
    }

    synchronized void end() {
        caller = null;
        if (hasInterrupted) {
            hasInterrupted = false;
            Thread.interrupted();
        }
    }

    synchronized void interrupt() {
        if (caller != null && !caller.isInterrupted()) {
            hasInterrupted = true;
            caller.interrupt();
        }
    }
}
