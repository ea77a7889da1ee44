package synod.lockgateway;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.fencing.InvalidSequencerException;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.kernel.MalformedBytesException;
import synod.lock.LockSession;
import synod.lock.LockStatus;
import synod.replica.lock.LockOperation;
import synod.replica.lock.LockReply;
import synod.replica.lock.LockRequest;
import synod.replica.lock.LockService;
import synod.runtime.Background;
import synod.runtime.NodeHost;
import synod.tree.Identity;

/**
 * The calls that wait for a reply of the replica. Each call is a connection of its own for the lock service. Replies are
 * translated on the thread of gRPC.
 */
final class PendingCalls {
    /** The limit for all calls except KeepAlives. Each session has one of those, and it must not fail because of the others. */
    private static final int MAX_CALLS = 200_000;

    /** The limit for the bytes of all waiting requests. Short ones, such as releases, are accepted above it. */
    private static final int MAX_BYTES = 32 << 20;

    private static final int SHORT_BYTES = 256;

    /** Translates a successful reply. */
    interface Translation<R> {
        R of(LockReply reply) throws MalformedBytesException, InvalidSequencerException, GeneralSecurityException;
    }

    private record Call<R>(
            LockOperation operation,
            int bytes,
            RepeatedFailures.@Nullable Attempt attempt,
            StreamObserver<R> observer,
            Translation<R> translation) {}

    /** A signature takes about a millisecond, and must not delay KeepAlives. */
    private final Background signatures = new Background("synod-signatures");

    private final Map<Long, Call<?>> calls = new ConcurrentHashMap<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final RepeatedFailures failures = new RepeatedFailures();
    private final AtomicLong last = new AtomicLong();
    private @Nullable NodeHost node;
    private @Nullable ScheduledExecutorService executor;
    private Supplier<@Nullable HostPort> master = () -> null;

    /** Connects the node, and the thread that sends replies. Call it before all other methods. */
    void connect(NodeHost toNode, ScheduledExecutorService ofReplies, Supplier<@Nullable HostPort> leader) {
        master = leader;
        node = toNode;
        executor = ofReplies;
    }

    /** Passes a request to the lock service. The observer gets its reply, or the reason of a refusal. */
    <R> void send(LockRequest request, StreamObserver<R> observer, Translation<R> translation) {
        NodeHost to = node;
        int length = request.fields().length();
        boolean isTooLong = request.operation() != LockOperation.KEEP_ALIVE
                && length > SHORT_BYTES
                && waitingBytes.get() + length > MAX_BYTES;
        int limit = request.operation() == LockOperation.KEEP_ALIVE ? MAX_CALLS + LockSession.MAX_SESSIONS : MAX_CALLS;
        if (to == null || isTooLong || calls.size() >= limit) {
            observer.onError(Refusals.of(LockStatus.BUSY, 0));
            return;
        }
        long number = last.incrementAndGet();
        waitingBytes.addAndGet(length);
        // The master keeps all other requests until it answers, so they count against the limits after a cancellation
        // too.
        if (request.operation() == LockOperation.KEEP_ALIVE && observer instanceof ServerCallStreamObserver<R> call) {
            call.setOnCancelHandler(() -> take(number));
        }
        calls.put(
                number,
                new Call<>(request.operation(), length, RepeatedFailures.attempt(request), observer, translation));
        List<Identity> identities = CallerInterceptor.IDENTITIES.get();
        Bytes bytes = request.encode(number);
        to.toService(
                LockService.ID,
                side -> {
                    side.onConnected(number, Bytes.EMPTY, identities);
                    side.onRequest(number, bytes);
                    side.onGone(number);
                },
                () -> complete(number, Refusals.of(LockStatus.NOT_MASTER, 0)));
    }

    private @Nullable Call<?> take(long number) {
        Call<?> call = calls.remove(number);
        if (call != null) {
            waitingBytes.addAndGet(-call.bytes());
        }
        return call;
    }

    /** A reply has arrived, on the event loop of the server. */
    void onReply(long number, Bytes frame) {
        Call<?> call = calls.get(number);
        RepeatedFailures.Attempt attempt = call == null ? null : call.attempt();
        long delay = attempt == null ? 0 : failures.delayNanos(attempt, frame, System.nanoTime());
        if (delay > 0 && executor != null) {
            // The call counts against the limits meanwhile.
            var unused = executor.schedule(() -> deliver(number, frame), delay, TimeUnit.NANOSECONDS);
        } else {
            deliver(number, frame);
        }
    }

    private void deliver(long number, Bytes frame) {
        Call<?> call = take(number);
        if (call == null) {
            return;
        }
        if (call.operation() != LockOperation.SEQUENCER && call.operation() != LockOperation.CHECK) {
            execute(() -> answer(call, frame));
        } else if (!signatures.offer(() -> answer(call, frame))) {
            execute(() -> call.observer().onError(Refusals.of(LockStatus.BUSY, 0)));
        }
    }

    private <R> void answer(Call<R> call, Bytes frame) {
        StreamObserver<R> observer = call.observer();
        try {
            LockReply reply = LockReply.decode(frame);
            switch (reply.status()) {
                case OK -> {
                    observer.onNext(call.translation().of(reply));
                    observer.onCompleted();
                }
                case NOT_MASTER -> observer.onError(Refusals.notMaster(master.get()));
                default -> observer.onError(Refusals.of(reply.status(), reply.epoch()));
            }
        } catch (StatusRuntimeException refusal) {
            observer.onError(refusal);
        } catch (InvalidSequencerException e) {
            observer.onError(Refusals.of(LockStatus.BAD_SEQUENCER, String.valueOf(e.getMessage())));
        } catch (MalformedBytesException | GeneralSecurityException e) {
            observer.onError(Status.INTERNAL.withDescription(e.getMessage()).asRuntimeException());
        }
    }

    void close() {
        signatures.close();
    }

    /** The lock service cannot read a request. */
    void refuse(long number, String reason) {
        complete(number, Status.INVALID_ARGUMENT.withDescription(reason).asRuntimeException());
    }

    private void complete(long number, RuntimeException failure) {
        Call<?> call = take(number);
        if (call != null) {
            execute(() -> call.observer().onError(failure));
        }
    }

    /** The replica stops. The log may have the commands of the waiting calls, so their clients must not simply send them again. */
    void failAll() {
        StatusRuntimeException unknown = Status.UNAVAILABLE
                .withDescription("the server stops: the call may have had an effect")
                .asRuntimeException();
        calls.keySet().forEach(number -> complete(number, unknown));
    }

    private void execute(Runnable task) {
        if (executor != null) {
            executor.execute(task);
        }
    }
}
