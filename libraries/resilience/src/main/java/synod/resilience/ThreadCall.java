package synod.resilience;

import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Code that runs on a thread of its own. To cancel it interrupts the thread. The future completes when the code returns, so
 * that its permit is not used twice.
 */
final class ThreadCall<R> extends CompletableFuture<R> {
    private @Nullable Thread thread;
    private boolean isCancelled;

    void run(Callable<R> code) {
        try {
            begin();
            R value = code.call();
            end();
            complete(value);
        } catch (Throwable e) {
            end();
            completeExceptionally(e);
        }
    }

    private synchronized void begin() {
        if (isCancelled) {
            throw new CancellationException();
        }
        thread = Thread.currentThread();
    }

    private synchronized void end() {
        thread = null;
        if (isCancelled) {
            // The interrupt was for this call, and not for the next one on this thread.
            Thread.interrupted();
        }
    }

    @Override
    public synchronized boolean cancel(boolean mayInterruptIfRunning) {
        isCancelled = true;
        if (thread != null) {
            thread.interrupt();
        }
        return true;
    }
}
