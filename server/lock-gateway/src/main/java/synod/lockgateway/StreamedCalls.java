package synod.lockgateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Objects;
import synod.locks.v1.AcquireRequest;
import synod.locks.v1.CheckSequencerRequest;
import synod.locks.v1.CloseNodeRequest;
import synod.locks.v1.CloseSessionRequest;
import synod.locks.v1.CreateRequest;
import synod.locks.v1.DeleteRequest;
import synod.locks.v1.GetSequencerRequest;
import synod.locks.v1.KeepAliveRequest;
import synod.locks.v1.ListKeysRequest;
import synod.locks.v1.ListLocksRequest;
import synod.locks.v1.ListRequest;
import synod.locks.v1.ListUsageRequest;
import synod.locks.v1.ReadRequest;
import synod.locks.v1.ReleaseRequest;
import synod.locks.v1.RotateKeyRequest;
import synod.locks.v1.SetAccessRequest;
import synod.locks.v1.SetContentRequest;
import synod.locks.v1.StreamCall;
import synod.locks.v1.StreamResult;
import synod.service.locks.state.LockStatus;

/** The calls of one stream. It reads further calls only while the client reads the results. */
final class StreamedCalls implements StreamObserver<StreamCall> {
    private final LocksEndpoint endpoint;
    private final ServerCallStreamObserver<StreamResult> results;
    private final StreamMemory memory = StreamMemory.current();
    private boolean isReading;
    private boolean hasEnded;
    private int unanswered;

    StreamedCalls(LocksEndpoint endpoint, ServerCallStreamObserver<StreamResult> results) {
        this.endpoint = endpoint;
        this.results = results;
        results.disableAutoRequest();
        results.setOnReadyHandler(this::readNext);
        // With a handler, gRPC drops the results for a cancelled stream instead of throwing.
        results.setOnCancelHandler(() -> {});
    }

    private void readNext() {
        boolean isReady = results.isReady();
        if (isReady) {
            memory.onSent();
        }
        memory.setPaused(!isReading && !isReady);
        if (!isReading && isReady) {
            isReading = true;
            results.request(1);
        }
    }

    @Override
    public void onNext(StreamCall call) {
        synchronized (this) {
            unanswered++;
        }
        try {
            start(call.getMethod(), call.getRequest(), call.getNumber());
        } catch (InvalidProtocolBufferException e) {
            new Result<>(call.getNumber())
                    .onError(Refusals.of(LockStatus.BAD_ARGUMENT, String.valueOf(e.getMessage())));
        }
        isReading = false;
        readNext();
    }

    private void start(String method, ByteString request, long number) throws InvalidProtocolBufferException {
        switch (method) {
            case "KeepAlive" -> endpoint.keepAlive(KeepAliveRequest.parseFrom(request), new Result<>(number));
            case "CloseSession" -> endpoint.closeSession(CloseSessionRequest.parseFrom(request), new Result<>(number));
            case "Acquire" -> endpoint.acquire(AcquireRequest.parseFrom(request), new Result<>(number));
            case "Release" -> endpoint.release(ReleaseRequest.parseFrom(request), new Result<>(number));
            case "GetSequencer" -> endpoint.getSequencer(GetSequencerRequest.parseFrom(request), new Result<>(number));
            case "ListKeys" -> endpoint.listKeys(ListKeysRequest.parseFrom(request), new Result<>(number));
            case "RotateKey" -> endpoint.rotateKey(RotateKeyRequest.parseFrom(request), new Result<>(number));
            case "CheckSequencer" ->
                endpoint.checkSequencer(CheckSequencerRequest.parseFrom(request), new Result<>(number));
            case "Create" -> endpoint.create(CreateRequest.parseFrom(request), new Result<>(number));
            case "Read" -> endpoint.read(ReadRequest.parseFrom(request), new Result<>(number));
            case "List" -> endpoint.list(ListRequest.parseFrom(request), new Result<>(number));
            case "SetContent" -> endpoint.setContent(SetContentRequest.parseFrom(request), new Result<>(number));
            case "SetAccess" -> endpoint.setAccess(SetAccessRequest.parseFrom(request), new Result<>(number));
            case "Delete" -> endpoint.delete(DeleteRequest.parseFrom(request), new Result<>(number));
            case "CloseNode" -> endpoint.closeNode(CloseNodeRequest.parseFrom(request), new Result<>(number));
            case "ListLocks" -> endpoint.listLocks(ListLocksRequest.parseFrom(request), new Result<>(number));
            case "ListUsage" -> endpoint.listUsage(ListUsageRequest.parseFrom(request), new Result<>(number));
            default ->
                new Result<>(number).onError(Refusals.of(LockStatus.OTHER_VERSION, "a stream has no such method"));
        }
    }

    @Override
    public void onError(Throwable failure) {
        // The client has gone. Its calls continue, as they do after the loss of any connection.
    }

    @Override
    public synchronized void onCompleted() {
        hasEnded = true;
        if (unanswered == 0) {
            results.onCompleted();
        }
    }

    private synchronized void send(StreamResult result) {
        results.onNext(result);
        if (results.isReady()) {
            memory.onSent();
        }
        if (--unanswered == 0 && hasEnded) {
            results.onCompleted();
        }
    }

    private final class Result<R extends MessageLite> implements StreamObserver<R> {
        private final long number;

        Result(long number) {
            this.number = number;
        }

        @Override
        public void onNext(R reply) {
            send(StreamResult.newBuilder()
                    .setNumber(number)
                    .setReply(reply.toByteString())
                    .build());
        }

        @Override
        public void onError(Throwable refusal) {
            Status status = Status.fromThrowable(refusal);
            StreamResult.Builder result = StreamResult.newBuilder()
                    .setNumber(number)
                    .setCode(status.getCode().value())
                    .setDescription(Objects.requireNonNullElse(status.getDescription(), ""));
            Metadata trailers = Objects.requireNonNullElseGet(Status.trailersFromThrowable(refusal), Metadata::new);
            for (String key : trailers.keys()) {
                result.putTrailers(
                        key, String.valueOf(trailers.get(Metadata.Key.of(key, Metadata.ASCII_STRING_MARSHALLER))));
            }
            send(result.build());
        }

        @Override
        public void onCompleted() {}
    }
}
