package synod.lockgateway;

import io.grpc.Context;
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
import synod.replica.log.CloseReason;
import synod.server.loop.NodeView;
import synod.server.process.Background;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockReply;
import synod.service.locks.master.LockRequest;
import synod.service.locks.master.LockService;
import synod.service.locks.state.LockStatus;
import synod.tree.Identity;

/**
 * The calls that wait for a reply of the replica. Each call is a connection of its own for the lock service. Replies are
 * translated on the thread of gRPC.
 */
final class PendingCalls {
    /** The heap of a waiting call in this class and in the master, besides its request and its stream. */
    private static final int CALL_BYTES = 512;

    /** KeepAlives, releases and other small changes are at most this long. */
    private static final int SHORT_REQUEST_BYTES = 256;

    /** The memory of a call covers a reply up to this length. */
    private static final int SHORT_REPLY_BYTES = 1 << 10;

    /** Translates a successful reply. */
    interface Translation<R> {
        R of(LockReply reply) throws MalformedBytesException, InvalidSequencerException, GeneralSecurityException;
    }

    private record Call<R>(
            LockOperation operation,
            GrpcConnection connection,
            AtomicLong bytes,
            Context context,
            RepeatedFailures.@Nullable Attempt attempt,
            StreamObserver<R> observer,
            Translation<R> translation) {
        void releaseMemory() {
            connection.calls.add(-bytes.getAndSet(0));
        }
    }

    /** A signature takes about a millisecond, and must not delay KeepAlives. */
    private final Background signatures = new Background("synod-signatures");

    private final Map<Long, Call<?>> calls = new ConcurrentHashMap<>();
    private final RepeatedFailures failures = new RepeatedFailures();
    private final AtomicLong last = new AtomicLong();
    private final NodeView node;
    private final GrpcConnections connections;
    private final ScheduledExecutorService executor;
    private final Supplier<@Nullable HostPort> master;

    /** @param executor the thread that sends replies */
    PendingCalls(
            NodeView node,
            GrpcConnections connections,
            ScheduledExecutorService executor,
            Supplier<@Nullable HostPort> master) {
        this.node = node;
        this.connections = connections;
        this.executor = executor;
        this.master = master;
    }

    /** Passes a request to the lock service. The observer gets its reply, or the reason of a refusal. */
    <R> void send(LockRequest request, StreamObserver<R> observer, Translation<R> translation) {

        StreamMemory stream = StreamMemory.current();
        GrpcConnection connection = stream.connection();
        boolean isUnary = observer instanceof ServerCallStreamObserver;
        int length = request.fields().length();
        // The master keeps one KeepAlive for each session, so that one is part of the memory of the session.
        boolean belongsToSession = request.operation() == LockOperation.KEEP_ALIVE && length <= SHORT_REQUEST_BYTES;
        // All KeepAlives arrive at once after a fail-over, so their streams stay in the larger memory for buffers
        // meanwhile.
        boolean includesStream = isUnary && !belongsToSession;
        // The check of a sequencer is short, but the change that it guards waits with it.
        long cost = CALL_BYTES
                + (includesStream ? StreamMemory.STREAM_BYTES : 0)
                + length
                + Math.max(length, stream.lastRequestBytes());
        if (connection == null || !connections.admitsCall(connection, cost, isUrgent(request))) {
            observer.onError(Refusals.of(LockStatus.BUSY, 0));
            return;
        }
        long number = last.incrementAndGet();
        if (includesStream) {
            stream.setPartOfCall(true);
        }
        // The master keeps all other requests until it answers, so they count against the limits after a cancellation
        // too.
        if (request.operation() == LockOperation.KEEP_ALIVE && observer instanceof ServerCallStreamObserver<R> unary) {
            unary.setOnCancelHandler(() -> forget(number));
        }
        Call<R> call = new Call<>(
                request.operation(),
                connection,
                new AtomicLong(cost),
                Context.current(),
                RepeatedFailures.attempt(request),
                observer,
                translation);
        calls.put(number, call);
        passOn(number, request, belongsToSession, isUnary ? stream : null, call);
    }

    /** @param own the stream that has only this call; null if it has several */
    private void passOn(
            long number, LockRequest request, boolean belongsToSession, @Nullable StreamMemory own, Call<?> call) {
        List<Identity> identities = CallerInterceptor.IDENTITIES.get();
        Bytes bytes = request.encode(number);
        node.toService(
                LockService.ID,
                side -> {
                    if (belongsToSession && own != null) {
                        own.setPartOfCall(true);
                    }
                    side.onConnected(number, Bytes.EMPTY, identities);
                    side.onRequest(number, bytes);
                    side.onGone(number);
                    if (belongsToSession) {
                        call.releaseMemory();
                    }
                },
                () -> complete(number, Refusals.of(LockStatus.NOT_MASTER, 0)));
    }

    private static boolean isUrgent(LockRequest request) {
        return switch (request.operation()) {
            case KEEP_ALIVE, CLOSE_NODE -> true;
            case COMMAND -> request.fields().length() <= SHORT_REQUEST_BYTES;
            case OPEN_SESSION, READ, LIST, ACQUIRE, CHECK, LOCKS, SEQUENCER, KEYS, USAGE -> false;
        };
    }

    /** Returns true if the reply can be long, and if the client can repeat the call. */
    private static boolean isLongRead(LockOperation operation) {
        return switch (operation) {
            case READ, LIST, LOCKS, USAGE, KEYS -> true;
            case OPEN_SESSION, KEEP_ALIVE, CLOSE_NODE, COMMAND, ACQUIRE, CHECK, SEQUENCER -> false;
        };
    }

    private void forget(long number) {
        Call<?> call = calls.remove(number);
        if (call != null) {
            call.releaseMemory();
        }
    }

    /** A reply has arrived, on the event loop of the server. */
    void onReply(long number, byte[] buffer, int offset, int length) {
        Call<?> call = calls.get(number);
        if (call == null) {
            return;
        }
        boolean isLong = length > SHORT_REPLY_BYTES && isLongRead(call.operation());
        if (isLong && !connections.admitsReply(call.connection(), length)) {
            complete(number, Refusals.of(LockStatus.BUSY, 0));
            return;
        }
        Bytes frame = Bytes.copyOf(buffer, offset, length);
        RepeatedFailures.Attempt attempt = call.attempt();
        long delay = attempt == null ? 0 : failures.delayNanos(attempt, frame, System.nanoTime());
        if (delay > 0) {
            // The call counts against the limits meanwhile.
            var unused = executor.schedule(() -> deliver(number, frame), delay, TimeUnit.NANOSECONDS);
        } else {
            deliver(number, frame);
        }
        if (isLong) {
            // A long reply is no failure, so it has no delay, and this task runs after its own.
            executor.execute(() -> connections.onReplyPassed(call.connection(), length));
        }
    }

    private void deliver(long number, Bytes frame) {
        Call<?> call = calls.remove(number);
        if (call == null) {
            return;
        }
        if (call.operation() != LockOperation.SEQUENCER && call.operation() != LockOperation.CHECK) {
            executor.execute(() -> end(call, () -> answer(call, frame)));
        } else if (!signatures.offer(() -> end(call, () -> answer(call, frame)))) {
            executor.execute(() -> end(call, () -> call.observer().onError(Refusals.of(LockStatus.BUSY, 0))));
        }
    }

    /** Gives the memory of a call back to its stream, and replies. The reply may begin a further call of the same stream. */
    private static void end(Call<?> call, Runnable reply) {
        call.releaseMemory();
        call.context().run(() -> {
            if (call.observer() instanceof ServerCallStreamObserver) {
                StreamMemory.current().setPartOfCall(false);
            }
            reply.run();
        });
    }

    private <R> void answer(Call<R> call, Bytes frame) {
        StreamObserver<R> observer = call.observer();
        try {
            LockReply reply = LockReply.decode(frame);
            if (reply.status() == LockStatus.TOO_MANY) {
                connections.onRefused(call.connection(), Refusals.text(reply.status()));
            }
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

    /** The lock service cannot read a request, or this server has no clients at the moment. */
    void refuse(long number, CloseReason reason) {
        Status code = reason == CloseReason.NOT_SERVING ? Status.UNAVAILABLE : Status.INVALID_ARGUMENT;
        complete(number, code.withDescription(reason.text()).asRuntimeException());
    }

    private void complete(long number, RuntimeException failure) {
        Call<?> call = calls.remove(number);
        if (call != null) {
            executor.execute(() -> end(call, () -> call.observer().onError(failure)));
        }
    }

    /** The replica stops. The log may have the commands of the waiting calls, so their clients must not simply send them again. */
    void failAll() {
        StatusRuntimeException unknown = Status.UNAVAILABLE
                .withDescription("the server stops: the call may have had an effect")
                .asRuntimeException();
        calls.keySet().forEach(number -> complete(number, unknown));
    }
}
