package synod.lockgateway;

import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.replica.log.CloseReason;
import synod.server.gateway.SecurePort;
import synod.server.gateway.ServiceGateway;
import synod.server.loop.NodeView;
import synod.server.net.Sockets;
import synod.service.locks.master.LockService;

/** gRPC server for the clients of the lock service. */
public final class GrpcGateway implements ServiceGateway {
    /** A file of 256 KiB and some fields. */
    static final int MAX_MESSAGE_BYTES = 512 * 1024;

    /** The bytes that a client may send ahead on one stream. */
    static final int WINDOW_BYTES = 128 * 1024;

    /** Clients hold further calls back. A proxy may send the KeepAlives of many sessions over one connection. */
    private static final int MAX_STREAMS = 10_000;

    private static final int HANDSHAKE_SECONDS = 10;

    /** A connection without a stream ends after this time. Its client opens a new one with the next call. */
    private static final int IDLE_SECONDS = 60;

    private static final int PING_SECONDS = 1;
    private static final int CLOSE_SECONDS = 2;

    private volatile @Nullable PendingCalls calls;
    private @Nullable Sockets sockets;
    private @Nullable Server server;
    private @Nullable SessionLogins logins;

    @Override
    public int service() {
        return LockService.ID;
    }

    @Override
    public int open(Settings settings, NodeView node) throws IOException {
        GrpcLog.install();
        HostPort address = settings.address();
        SecurePort tls = settings.tls();
        Sockets opened = Sockets.open(settings.transport(), "synod-locks");
        sockets = opened;
        GrpcConnections connections =
                new GrpcConnections(settings.quota(), tls != null, settings.memory(), opened.loop());
        PendingCalls pending = new PendingCalls(node, connections, opened.loop(), settings.leader());
        calls = pending;
        SessionLogins checks = new SessionLogins(settings.rules(), settings.sasl(), opened.loop());
        logins = checks;
        NettyServerBuilder builder = NettyServerBuilder.forAddress(Sockets.resolve(address))
                .bossEventLoopGroup(opened.loop())
                .workerEventLoopGroup(opened.loop())
                .channelFactory(() -> {
                    ServerChannel listener = new ReflectiveChannelFactory<>(opened.listener()).newChannel();
                    listener.pipeline().addLast(connections);
                    return listener;
                })
                .directExecutor()
                // A fixed window needs no pings that measure the connection.
                .flowControlWindow(WINDOW_BYTES)
                .maxConcurrentCallsPerConnection(MAX_STREAMS)
                .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
                .maxConnectionIdle(IDLE_SECONDS, TimeUnit.SECONDS)
                .addStreamTracerFactory(StreamMemory.factory(connections))
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .permitKeepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .addService(ServerInterceptors.intercept(
                        new LocksEndpoint(pending, checks, settings),
                        new CallerInterceptor(tls),
                        new CellInterceptor(settings.voters()),
                        StreamMemory.interceptor()));
        if (tls != null) {
            builder.sslContext(tls.tls().http2());
        }
        try {
            Server started = builder.build().start();
            server = started;
            return started.getPort();
        } catch (IOException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IOException(
                    "cannot listen on " + address + ", the address of synod.locks.port: " + cause.getMessage(), e);
        }
    }

    @Override
    public void reply(long connection, byte[] buffer, int offset, int length) {
        Objects.requireNonNull(calls).onReply(connection, buffer, offset, length);
    }

    @Override
    public void close(long connection, CloseReason reason) {
        Objects.requireNonNull(calls).refuse(connection, reason);
    }

    @Override
    public void logIn(long connection, Bytes token) {
        throw new IllegalStateException("the lock port checks logins before it calls the service");
    }

    @Override
    public void setReading(long connection, boolean on) {
        throw new IllegalStateException("the lock service does not stop reading");
    }

    @Override
    public void closeAll() {
        PendingCalls pending = calls;
        if (pending != null) {
            pending.failAll();
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        Server running = server;
        if (running != null) {
            running.shutdownNow();
            try {
                running.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        PendingCalls pending = calls;
        if (pending != null) {
            pending.close();
        }
        if (logins != null) {
            logins.close();
        }
        if (sockets != null) {
            sockets.close();
        }
    }
}
