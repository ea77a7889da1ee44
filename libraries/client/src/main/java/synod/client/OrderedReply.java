package synod.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The future that {@link Client#send} returns. The event thread completes it, after the callbacks of earlier events. A callback that waits
 * for it would wait for itself, so it takes the reply directly.
 */
final class OrderedReply<T> extends CompletableFuture<T> {
    private final OpenRequest<T> request;
    private final Callbacks callbacks;

    OrderedReply(OpenRequest<T> request, Callbacks callbacks) {
        this.request = request;
        this.callbacks = callbacks;
    }

    /** Takes over the result of the request, which must have one. It runs the dependent stages of the application. */
    void deliver() {
        if (request.reply().isCompletedExceptionally()) {
            completeExceptionally(request.reply().exceptionNow());
        } else {
            complete(request.reply().resultNow());
        }
    }

    /** Fails at the deadline, even if the reply only waits behind a callback. It must not overtake the events before it. */
    void expire(Deadline deadline) {
        NotConnectedException late = request.giveUp(deadline);
        // The dependent stages may block, and neither the timer nor a callback that hangs may delay other deadlines.
        Thread.startVirtualThread(() -> completeExceptionally(late));
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        request.withdraw();
        return super.cancel(mayInterruptIfRunning);
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        if (wouldWaitForItself()) {
            awaitReply(Long.MAX_VALUE);
        }
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        if (!wouldWaitForItself()) {
            return super.get(timeout, unit);
        }
        awaitReply(unit.toNanos(timeout));
        return super.get(0, unit);
    }

    @Override
    public T join() {
        if (wouldWaitForItself()) {
            anyOf(this, request.reply()).exceptionally(failure -> failure).join();
            deliverIfDone();
        }
        return super.join();
    }

    private boolean wouldWaitForItself() {
        return !isDone() && callbacks.isCallbackThread();
    }

    private void awaitReply(long nanos) throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        CompletableFuture<?> unused = anyOf(this, request.reply()).whenComplete((_, _) -> ended.countDown());
        if (ended.await(nanos, TimeUnit.NANOSECONDS)) {
            deliverIfDone();
        }
    }

    private void deliverIfDone() {
        if (request.reply().isDone()) {
            deliver();
        }
    }
}
