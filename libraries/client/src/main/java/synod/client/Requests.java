package synod.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import synod.client.NotConnectedException.Reason;
import synod.client.OpenRequest.Kind;

/** Gives the requests of the application to the session. It limits their number and size, and ends each one by its deadline. Thread-safe. */
final class Requests {
    private static final int MAX_OPEN = 100_000;
    private static final long MAX_OPEN_BYTES = 128L << 20;
    private static final Future<?> NO_ALARM = CompletableFuture.completedFuture(true);

    private final ClientSettings settings;
    private final Session session;
    private final Callbacks callbacks;
    private final ScheduledExecutorService timer;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicLong openBytes = new AtomicLong();

    Requests(ClientSettings settings, Session session, Callbacks callbacks, ScheduledExecutorService timer) {
        this.settings = settings;
        this.session = session;
        this.callbacks = callbacks;
        this.timer = timer;
    }

    Deadline deadlineOf(Call<?> call) {
        return Deadline.after(Objects.requireNonNullElse(call.timeout(), settings.callTimeout()));
    }

    /** Sends a request once, and waits for its reply. A busy server may refuse it. */
    <T> T call(Call<T> call, Deadline deadline) throws InterruptedException {
        OpenRequest<T> request = new OpenRequest<>(call, Kind.REFUSABLE);
        Runnable release = admit(request);
        CompletableFuture<?> unused = request.reply().whenComplete((_, _) -> release.run());
        List<OpenRequest<?>> batch = new ArrayList<>(2);
        add(request, batch);
        try {
            session.submit(batch);
            return request.reply().get(deadline.leftNanos(), TimeUnit.NANOSECONDS);
        } catch (NotConnectedException e) {
            release.run();
            throw e;
        } catch (TimeoutException e) {
            throw request.giveUp(deadline);
        } catch (ExecutionException e) {
            throw failureOf(e);
        } catch (InterruptedException e) {
            request.withdraw();
            throw e;
        }
    }

    /** Returns the exception with which a request has failed. */
    static RuntimeException failureOf(ExecutionException wrapper) {
        return wrapper.getCause() instanceof RuntimeException failure
                ? failure
                : new IllegalStateException("unexpected failure of a request", wrapper.getCause());
    }

    /** Sends requests in their order, without blocking. */
    <T> List<CompletableFuture<T>> send(List<Call<T>> calls) {
        List<CompletableFuture<T>> replies = new ArrayList<>(calls.size());
        List<OpenRequest<?>> batch = new ArrayList<>(calls.size());
        for (Call<T> call : calls) {
            OpenRequest<T> request = new OpenRequest<>(call, Kind.ORDINARY);
            try {
                replies.add(ordered(request, admit(request)));
                add(request, batch);
            } catch (NotConnectedException | RequestTooLargeException e) {
                replies.add(CompletableFuture.failedFuture(e));
            }
        }
        try {
            session.submit(batch);
        } catch (NotConnectedException e) {
            // Nobody else has these futures yet, so they need not wait for the event thread.
            replies.forEach(reply -> reply.completeExceptionally(e));
            batch.forEach(request -> request.reply().completeExceptionally(e));
        }
        return replies;
    }

    private static void add(OpenRequest<?> request, List<OpenRequest<?>> batch) {
        Call<?> before = request.call().creationWatch();
        if (before != null) {
            batch.add(new OpenRequest<>(before, Kind.ORDINARY));
        }
        batch.add(request);
    }

    private <T> CompletableFuture<T> ordered(OpenRequest<T> request, Runnable release) {
        OrderedReply<T> reply = new OrderedReply<>(request, callbacks);
        Deadline deadline = deadlineOf(request.call());
        Future<?> alarm = deadline.isNever()
                ? NO_ALARM
                : timer.schedule(() -> reply.expire(deadline), deadline.leftNanos(), TimeUnit.NANOSECONDS);
        Runnable delivery = () -> {
            release.run();
            alarm.cancel(false);
            reply.deliver();
        };
        CompletableFuture<?> unused = request.reply().whenComplete((_, _) -> {
            if (reply.isDone()) {
                release.run();
                alarm.cancel(false);
            } else {
                callbacks.complete(delivery);
            }
        });
        return reply;
    }

    /** Counts a request, and returns the action that must run once when the client no longer holds it. */
    private Runnable admit(OpenRequest<?> request) {
        int bytes = request.bytes();
        if (bytes > settings.maxRequestBytes()) {
            // A server would close the connection, and leave the results of all open writes unknown.
            throw new RequestTooLargeException(request.call().path(), bytes, settings.maxRequestBytes());
        }
        int earlier = open.getAndIncrement();
        long earlierBytes = openBytes.getAndAdd(bytes);
        Runnable release = () -> {
            open.decrementAndGet();
            openBytes.addAndGet(-bytes);
        };
        if (earlier >= MAX_OPEN || earlierBytes >= MAX_OPEN_BYTES) {
            release.run();
            throw NotConnectedException.beforeSending(
                    Reason.TOO_MANY_REQUESTS,
                    "the request was not sent, because " + earlier + " requests with " + earlierBytes
                            + " bytes are open; wait for replies before you send more");
        }
        return release;
    }
}
