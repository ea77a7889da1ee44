package synod.client.lock;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import synod.locks.v1.LocksGrpc;
import synod.locks.v1.StreamCall;
import synod.locks.v1.StreamResult;

/** A channel for blocking stubs that sends all their calls over one stream. After a failure it opens a new stream. Thread-safe. */
final class CallStream extends Channel {
    private static final int MAX_REQUEST_BYTES = 500_000;

    final ManagedChannel connection;

    private final Map<Long, CompletableFuture<StreamResult>> waiting = new ConcurrentHashMap<>();
    private final AtomicLong lastNumber = new AtomicLong();
    private @Nullable StreamObserver<StreamCall> stream;
    private boolean isOpen;

    CallStream(ManagedChannel connection) {
        this.connection = connection;
    }

    @Override
    public String authority() {
        return connection.authority();
    }

    @Override
    public <A, B> ClientCall<A, B> newCall(MethodDescriptor<A, B> method, CallOptions options) {
        return new BlockingCall<>(
                method, Objects.requireNonNull(options.getDeadline()).timeRemaining(TimeUnit.NANOSECONDS));
    }

    private synchronized void send(StreamCall call, CompletableFuture<StreamResult> result) {
        waiting.put(call.getNumber(), result);
        if (!isOpen) {
            isOpen = true;
            // The stream must outlive the handle whose call opens it.
            Context.ROOT.run(() -> stream = LocksGrpc.newStub(connection).calls(new Results()));
        }
        Objects.requireNonNull(stream).onNext(call);
    }

    private synchronized void fail(Throwable failure) {
        isOpen = false;
        waiting.values().forEach(result -> result.completeExceptionally(failure));
    }

    private final class Results implements StreamObserver<StreamResult> {
        @Override
        public void onNext(StreamResult result) {
            CompletableFuture<StreamResult> call = waiting.get(result.getNumber());
            if (call != null) {
                call.complete(result);
            }
        }

        @Override
        public void onError(Throwable failure) {
            Status status = Status.fromThrowable(failure);
            // Whatever has ended the stream, its calls may have had an effect.
            fail(
                    status.getCode() == Status.Code.UNIMPLEMENTED
                            ? failure
                            : Status.UNAVAILABLE.withCause(failure).asException());
        }

        @Override
        public void onCompleted() {
            fail(Status.UNAVAILABLE.asException());
        }
    }

    /** One call. It waits for its result on the caller's thread, when the stub has sent the request. */
    private final class BlockingCall<A, B> extends ClientCall<A, B> {
        private final MethodDescriptor<A, B> method;
        private final long limitNanos;
        private final long number = lastNumber.incrementAndGet();
        private final CompletableFuture<StreamResult> result = new CompletableFuture<>();
        private Listener<B> listener = new Listener<>() {};

        BlockingCall(MethodDescriptor<A, B> method, long limitNanos) {
            this.method = method;
            this.limitNanos = limitNanos;
        }

        @Override
        public void start(Listener<B> receiver, Metadata headers) {
            listener = receiver;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendMessage(A request) {
            ByteString bytes = ((MessageLite) request).toByteString();
            if (bytes.size() > MAX_REQUEST_BYTES) {
                // The server would end the stream, with the calls of all other threads.
                result.completeExceptionally(Status.INVALID_ARGUMENT
                        .withDescription("the request is too long")
                        .asException());
            } else {
                send(
                        StreamCall.newBuilder()
                                .setNumber(number)
                                .setMethod(String.valueOf(method.getBareMethodName()))
                                .setRequest(bytes)
                                .build(),
                        result);
            }
        }

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            result.completeExceptionally(
                    Status.CANCELLED.withDescription(message).withCause(cause).asException());
        }

        @Override
        public void halfClose() {
            Context.CancellationListener cancellation = context -> cancel("the handle is poisoned", null);
            Context.current().addListener(cancellation, Runnable::run);
            try {
                deliver(result.get(limitNanos, TimeUnit.NANOSECONDS));
            } catch (ExecutionException e) {
                listener.onClose(Status.fromThrowable(e), new Metadata());
            } catch (TimeoutException e) {
                listener.onClose(Status.DEADLINE_EXCEEDED, new Metadata());
            } catch (InterruptedException e) {
                // The stub reports the interrupt.
                Thread.currentThread().interrupt();
                listener.onClose(Status.CANCELLED, new Metadata());
            } finally {
                Context.current().removeListener(cancellation);
                waiting.remove(number);
            }
        }

        private void deliver(StreamResult answer) {
            Metadata trailers = new Metadata();
            if (answer.getCode() == 0) {
                listener.onMessage(method.parseResponse(answer.getReply().newInput()));
                listener.onClose(Status.OK, trailers);
            } else {
                answer.getTrailersMap()
                        .forEach((key, value) ->
                                trailers.put(Metadata.Key.of(key, Metadata.ASCII_STRING_MARSHALLER), value));
                listener.onClose(
                        Status.fromCodeValue(answer.getCode()).withDescription(answer.getDescription()), trailers);
            }
        }
    }
}
