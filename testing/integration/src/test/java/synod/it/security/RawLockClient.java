package synod.it.security;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.security.auth.login.LoginException;
import org.jspecify.annotations.Nullable;
import synod.client.Auth;
import synod.client.internal.SaslMechanism;
import synod.client.lock.LockClientSettings;
import synod.client.tls.ClientTls;
import synod.locks.v1.LocksGrpc;
import synod.locks.v1.OpenSessionRequest;
import synod.locks.v1.StreamCall;
import synod.locks.v1.StreamResult;
import synod.testkit.Cluster;

/** A client of the lock port that sends exactly the calls of the test, as {@code locks.proto} describes them. */
final class RawLockClient implements AutoCloseable {
    static final String OK = "OK";

    private static final String STATUS = "synod-status";
    private static final Metadata.Key<byte[]> TOKEN =
            Metadata.Key.of("synod-sasl-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private static final MethodDescriptor.Marshaller<ByteString> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(ByteString value) {
            return value.newInput();
        }

        @Override
        public ByteString parse(InputStream stream) {
            try {
                return ByteString.readFrom(stream);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    /**
     * The answer to a call.
     *
     * @param status the reason in the trailers, or else the code of gRPC
     * @param body the reply, or the text of the error
     * @param token the token of SASL in the trailers; empty for none
     */
    record Answer(String status, ByteString body, ByteString token) {}

    private final ManagedChannel channel;

    RawLockClient(String address, LockClientSettings.@Nullable Tls tls) {
        if (tls == null) {
            channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                    .build();
            return;
        }
        TlsChannelCredentials.Builder credentials = TlsChannelCredentials.newBuilder()
                .trustManager(
                        ClientTls.trust(Objects.requireNonNull(tls.trust())).getTrustManagers());
        if (tls.keys() != null) {
            credentials.keyManager(ClientTls.keys(tls.keys()).getKeyManagers());
        }
        channel = Grpc.newChannelBuilder(address, credentials.build()).build();
    }

    /** @param login as for {@code --auth}; empty for none */
    Answer openSession(String login) throws IOException, LoginException {
        String method = LocksGrpc.getOpenSessionMethod().getFullMethodName();
        OpenSessionRequest.Builder request = OpenSessionRequest.newBuilder().setLeaseMillis(60_000);
        if (!login.startsWith("sasl:")) {
            return call(
                    method,
                    request.setDigestCredentials(login.replaceFirst("^digest:", ""))
                            .build(),
                    new Metadata());
        }
        SaslMechanism mechanism = new SaslMechanism(Auth.parse(login).secret(), "localhost");
        byte[] token = mechanism.firstToken();
        while (true) {
            Answer answer = step(Objects.requireNonNull(token));
            if (!answer.status().equals("NEXT_TOKEN")) {
                return answer;
            }
            token = mechanism.answer(answer.token().toByteArray());
        }
    }

    /** Sends one token of a SASL login. */
    Answer step(byte[] token) {
        Metadata headers = new Metadata();
        headers.put(TOKEN, token);
        return call(
                LocksGrpc.getOpenSessionMethod().getFullMethodName(),
                OpenSessionRequest.newBuilder().setLeaseMillis(60_000).build(),
                headers);
    }

    Answer call(String method, MessageLite request, Metadata headers) {
        MethodDescriptor<ByteString, ByteString> descriptor = MethodDescriptor.newBuilder(BYTES, BYTES)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(method)
                .build();
        try {
            ByteString reply = ClientCalls.blockingUnaryCall(
                    ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
                    descriptor,
                    CallOptions.DEFAULT.withDeadlineAfter(Cluster.MAX_WAIT),
                    request.toByteString());
            return new Answer(OK, reply, ByteString.EMPTY);
        } catch (StatusRuntimeException e) {
            Metadata trailers = Objects.requireNonNullElseGet(e.getTrailers(), Metadata::new);
            return new Answer(
                    Objects.requireNonNullElse(
                            trailers.get(Metadata.Key.of(STATUS, Metadata.ASCII_STRING_MARSHALLER)),
                            e.getStatus().getCode().name()),
                    ByteString.copyFromUtf8(e.getMessage() + " " + trailers),
                    ByteString.copyFrom(Objects.requireNonNullElse(trailers.get(TOKEN), new byte[0])));
        }
    }

    /** Sends a call in a stream of the method {@code Calls}. */
    Answer callInStream(String method, MessageLite request) {
        CompletableFuture<StreamResult> first = new CompletableFuture<>();
        StreamObserver<StreamCall> calls = LocksGrpc.newStub(channel).calls(new StreamObserver<>() {
            @Override
            public void onNext(StreamResult result) {
                first.complete(result);
            }

            @Override
            public void onError(Throwable failure) {
                first.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                first.completeExceptionally(new AssertionError("the stream has ended without a result"));
            }
        });
        calls.onNext(StreamCall.newBuilder()
                .setMethod(method)
                .setRequest(request.toByteString())
                .build());
        calls.onCompleted();
        StreamResult result =
                first.orTimeout(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS).join();
        return result.getCode() == 0
                ? new Answer(OK, result.getReply(), ByteString.EMPTY)
                : new Answer(result.getTrailersOrThrow(STATUS), result.toByteString(), ByteString.EMPTY);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
