package synod.server.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.HostPort;
import synod.kernel.MemoryBudget;
import synod.server.config.AdminSettings;
import synod.server.net.PortQuota;
import synod.server.net.Sockets;
import synod.server.security.TlsOrPlain;

/**
 * HTTP server for pages and for commands of operators. It has its own thread, so that it also answers while the event
 * loop of the server is busy. Call {@link #start} and {@link #close} on another thread.
 */
// Ignore these futures: the end of the connection is handled in any case.
@SuppressWarnings("FutureReturnValueIgnored")
public final class AdminServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("admin");
    private static final int MAX_LINE_BYTES = 4096;
    private static final int MAX_HEADER_BYTES = 8192;
    private static final int MAX_BODY_BYTES = 8192;

    /**
     * The maximum time of a connection, unless it receives a long answer and makes progress. It ends clients that send or read
     * a byte from time to time.
     */
    private static final int MAX_SECONDS = 60;

    /**
     * The commands of a port.
     *
     * @param owner runs a task on the event loop, which runs the commands
     * @param isServing returns true if clients are served now; called on the event loop
     */
    public record Commands(Executor owner, List<AdminCommand> all, BooleanSupplier isServing) {}

    private final Sockets sockets;
    private final HostPort address;
    private final long idleMillis;
    private final String portKey;
    private final Routes routes;
    private final @Nullable AdminTls tls;
    private @Nullable Channel listener;
    private final List<Supplier<ChannelHandler>> filters = new ArrayList<>();
    private final HttpConnections connections;

    /**
     * Creates a server for pages and commands without starting it.
     *
     * @param sockets the thread of the HTTP server
     * @param pages the pages by path
     * @param tls null for connections without TLS only
     * @param quota the connections that the port may have
     */
    public AdminServer(
            Sockets sockets,
            AdminSettings settings,
            Map<String, AdminPage> pages,
            Commands commands,
            @Nullable AdminTls tls,
            PortQuota quota,
            MemoryBudget memory) {
        this.tls = tls;
        this.sockets = sockets;
        this.address = settings.address();
        this.idleMillis = settings.idleMillis();
        this.portKey = "admin.serverPort";
        this.routes = new Routes(pages, settings.root(), commands.owner, commands.all, commands.isServing);
        this.connections = new HttpConnections(quota, tls != null, memory, routes.maxBodyBytes());
    }

    /**
     * Creates a server that has only pages.
     *
     * @param sockets the thread of the HTTP server
     * @param portKey the configuration key of the port, for a warning
     * @param pages the pages by path
     * @param tls null for connections without TLS only
     */
    public AdminServer(
            Sockets sockets,
            HostPort address,
            String portKey,
            Map<String, AdminPage> pages,
            @Nullable AdminTls tls,
            PortQuota quota,
            MemoryBudget memory) {
        this.tls = tls;
        this.sockets = sockets;
        this.address = address;
        this.idleMillis = AdminSettings.DEFAULT_IDLE_MILLIS;
        this.portKey = portKey;
        this.routes = new Routes(pages, AdminSettings.DEFAULT_ROOT, sockets.loop(), List.of(), () -> false);
        this.connections = new HttpConnections(quota, tls != null, memory, 0);
    }

    /** Adds a handler that sees the requests of each connection before the routes do. Call it before {@link #start}. */
    public void filterWith(Supplier<ChannelHandler> filter) {
        filters.add(filter);
    }

    /**
     * Starts to listen. If the port is not available, the server logs a warning and works without it. Not for the event
     * loop.
     *
     * @return the port, or -1 if it is not available
     */
    public int start() {
        var bound = sockets.listen(address, -1, new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        accept(channel);
                    }
                })
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            log.warn(
                    "no answers over HTTP: cannot listen on {} ({}). Choose another port with {}",
                    address,
                    Sockets.reason(bound),
                    portKey);
            return -1;
        }
        listener = bound.channel();
        int port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
        log.debug("answering over HTTP on port {}: {}", port, routes.paths());
        return port;
    }

    /** Returns true if the port listens only on loopback. */
    public boolean isLocal() {
        Channel open = listener;
        return open != null
                && ((InetSocketAddress) open.localAddress()).getAddress().isLoopbackAddress();
    }

    private void accept(SocketChannel channel) {
        if (!connections.admits(channel)) {
            channel.close();
            return;
        }
        channel.pipeline().addLast(new ClientAtHttpPort());
        AdminTls secure = tls;
        if (secure != null) {
            Supplier<SslHandler> handler = () -> secure.tls().accept(channel.alloc(), channel.remoteAddress());
            channel.pipeline().addLast(secure.acceptsPlain() ? new TlsOrPlain(handler) : handler.get());
        }
        channel.pipeline()
                .addLast(new IdleStateHandler(0, 0, idleMillis, TimeUnit.MILLISECONDS))
                .addLast(new HttpServerCodec(new HttpDecoderConfig()
                        .setMaxInitialLineLength(MAX_LINE_BYTES)
                        .setMaxHeaderSize(MAX_HEADER_BYTES)
                        .setMaxChunkSize(MAX_BODY_BYTES)
                        // Probes made of printf and nc end their lines with LF, and ZooKeeper answers them.
                        .setStrictLineParsing(false)));
        filters.forEach(filter -> channel.pipeline().addLast(filter.get()));
        channel.pipeline().addLast(new HttpRequestHandler(routes, MAX_BODY_BYTES, MAX_SECONDS, connections));
    }

    /** Stops accepting connections; the open ones end by themselves. Not for the event loop. */
    @Override
    public void close() {
        Channel open = listener;
        if (open != null) {
            Sockets.closeAndWait(open);
        }
    }
}
