package synod.lockgateway;

import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Counts the memory of one gRPC stream: the stream itself, an incomplete request, and the replies that have not left. */
final class StreamMemory extends ServerStreamTracer {
    /** The heap of the objects of gRPC and Netty for one stream. */
    static final int STREAM_BYTES = 2 << 10;

    /** The heap of a waiting reply, besides its bytes. */
    private static final int REPLY_BYTES = 256;

    private static final Context.Key<StreamMemory> CURRENT = Context.key("stream memory");

    private final GrpcConnections connections;
    private @Nullable GrpcConnection connection;
    private long incompleteBytes;
    private long unsentBytes;
    private long lastRequestBytes;
    private long countedBytes;

    /** True if the memory of a waiting call includes this stream. */
    private boolean isPartOfCall;

    private boolean isPaused;
    private boolean isClosed;

    private StreamMemory(GrpcConnections connections) {
        this.connections = connections;
    }

    static Factory factory(GrpcConnections connections) {
        return new Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new StreamMemory(connections);
            }
        };
    }

    /** Returns the interceptor that reports complete requests. */
    static ServerInterceptor interceptor() {
        return new ServerInterceptor() {
            @Override
            public <A, B> ServerCall.Listener<A> interceptCall(
                    ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
                StreamMemory memory = current();
                boolean isUnary = call.getMethodDescriptor().getType().clientSendsOneMessage();
                return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                    @Override
                    public void onMessage(A request) {
                        memory.onRequest(isUnary);
                        super.onMessage(request);
                    }
                };
            }
        };
    }

    /** Returns the stream of the running call. */
    static StreamMemory current() {
        return Objects.requireNonNull(CURRENT.get());
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(CURRENT, this);
    }

    @Override
    public synchronized void serverCallStarted(ServerCallInfo<?, ?> call) {
        connection = connections.find(
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        count();
    }

    /** Returns null if the connection had ended when the stream began. */
    synchronized @Nullable GrpcConnection connection() {
        return connection;
    }

    /** Returns the length of the latest complete request. */
    synchronized long lastRequestBytes() {
        return lastRequestBytes;
    }

    @Override
    public synchronized void inboundWireSize(long bytes) {
        incompleteBytes += bytes;
        count();
    }

    /** A request is complete. gRPC keeps that of a unary call until the client has ended its side of the stream. */
    private synchronized void onRequest(boolean isUnary) {
        lastRequestBytes = incompleteBytes;
        incompleteBytes = isUnary ? incompleteBytes : 0;
        count();
    }

    @Override
    public synchronized void outboundWireSize(long bytes) {
        unsentBytes += bytes + REPLY_BYTES;
        count();
    }

    /** Nearly all replies have left. */
    synchronized void onSent() {
        unsentBytes = 0;
        count();
    }

    /** A stream that is not read can receive a whole window. */
    synchronized void setPaused(boolean isNowPaused) {
        isPaused = isNowPaused;
        count();
    }

    /** A unary call begins or ends to wait for the lock service. Meanwhile its own memory includes the stream and the request. */
    synchronized void setPartOfCall(boolean isNowPart) {
        isPartOfCall = isNowPart;
        incompleteBytes = 0;
        count();
    }

    @Override
    public synchronized void streamClosed(Status status) {
        isClosed = true;
        count();
    }

    private void count() {
        long bytes = isClosed
                ? 0
                : incompleteBytes
                        + unsentBytes
                        + (isPartOfCall ? 0 : STREAM_BYTES)
                        + (isPaused ? GrpcGateway.WINDOW_BYTES : 0);
        if (connection != null && bytes != countedBytes) {
            connections.addBuffers(connection, bytes - countedBytes);
            countedBytes = bytes;
        }
    }
}
