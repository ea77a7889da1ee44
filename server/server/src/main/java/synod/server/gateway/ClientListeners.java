package synod.server.gateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.unix.Socket;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.HostPort;
import synod.server.net.Sockets;
import synod.server.security.TlsOrPlain;

/** Listens at the client ports, with TLS or without, and passes each admitted socket to the gateway. */
// Ignore these futures: a failed close also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class ClientListeners {
    private static final Logger log = LoggerFactory.getLogger("clients");

    private final ClientGateway gateway;
    private final Sockets sockets;
    private final GatewaySettings settings;
    private final ConnectionLimits limits;
    private final @Nullable SecurePort secure;
    private final EpollSockets epollSockets;
    private final List<Channel> listeners = new ArrayList<>();
    private @Nullable ScheduledFuture<?> sweep;

    /** @param secure the settings for TLS; null for none */
    ClientListeners(
            ClientGateway gateway,
            Sockets sockets,
            GatewaySettings settings,
            @Nullable SecurePort secure,
            ConnectionLimits limits) {
        this.gateway = gateway;
        this.sockets = sockets;
        this.settings = settings;
        this.limits = limits;
        this.secure = secure;
        this.epollSockets = new EpollSockets(sockets.loop());
    }

    /** See {@link ClientGateway#start}. */
    OpenPorts start() throws IOException {
        SecurePort tls = secure;
        int plainPort = OpenPorts.NONE;
        int securePort = OpenPorts.NONE;
        HostPort plain = settings.address();
        if (plain != null) {
            plainPort = listen(plain, acceptor(tls));
        }
        if (tls != null && tls.address() != null) {
            securePort = listen(tls.address(), new Acceptor(tls, false));
        }
        long interval = settings.handshakeTimeoutMillis();
        sweep = sockets.every(interval, TimeUnit.MILLISECONDS, gateway::sweep);
        return new OpenPorts(plainPort, securePort);
    }

    /** Returns the handler for new connections at the port without TLS. */
    private ChannelHandler acceptor(@Nullable SecurePort tls) {
        if (tls != null && tls.isUnified()) {
            // The first byte tells if a client uses TLS. By then the socket needs a Netty channel.
            return new Acceptor(tls, true);
        }
        return sockets.isEpoll() ? new SocketAcceptor() : new Acceptor(null, true);
    }

    private int listen(HostPort address, ChannelHandler acceptor) throws IOException {
        // SocketAcceptor takes each socket out of its channel, so the listener's second handler is never used.
        ChannelHandler taker = acceptor instanceof SocketAcceptor ? acceptor : null;
        var bound = sockets.listen(address, settings.backlog(), taker, acceptor).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen for clients at " + address + ": " + Sockets.reason(bound), bound.cause());
        }
        listeners.add(bound.channel());
        return ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }

    /** See {@link ClientGateway#stopAccepting}. */
    void stop() {
        listeners.forEach(Sockets::closeAndWait);
        listeners.clear();
        ScheduledFuture<?> timer = sweep;
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /**
     * Handler that takes the sockets of new connections out of their Netty channels, to save memory. The channels are
     * never registered.
     */
    private final class SocketAcceptor extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
            EpollSocketChannel accepted = (EpollSocketChannel) message;
            Socket socket = (Socket) accepted.fd();
            InetSocketAddress remote = accepted.remoteAddress();
            // The client may have disconnected already.
            ClientAddress clientAddress = remote == null ? null : limits.admit(remote.getAddress());
            if (remote == null || clientAddress == null) {
                socket.close();
                return;
            }
            ClientConnection connection =
                    gateway.add(clientAddress, remote.getPort(), made -> new EpollSocket(epollSockets, made, socket));
            try {
                accepted.config().setTcpNoDelay(true).setKeepAlive(settings.isKeepAlive());
            } catch (ChannelException e) {
                // The client may have disconnected already.
                log.debug("no options for {}", connection, e);
            }
            register((EpollSocket) connection.socket());
        }

        private void register(EpollSocket socket) {
            sockets.loop().register(socket).addListener((Future<IoRegistration> registered) -> {
                if (registered.isSuccess()) {
                    socket.start(registered.getNow());
                } else {
                    log.warn("closed a client connection: cannot register it", registered.cause());
                    socket.close();
                }
            });
        }
    }

    private final class Acceptor extends ChannelInitializer<SocketChannel> {
        private final @Nullable SecurePort tls;
        private final boolean takesPlain;

        /**
         * @param tls the settings for TLS; null for none
         * @param takesPlain true to accept connections without TLS too
         */
        Acceptor(@Nullable SecurePort tls, boolean takesPlain) {
            this.tls = tls;
            this.takesPlain = takesPlain;
        }

        @Override
        protected void initChannel(SocketChannel channel) {
            InetSocketAddress remote = channel.remoteAddress();
            // The client may have disconnected already.
            ClientAddress clientAddress = remote == null ? null : limits.admit(remote.getAddress());
            if (remote == null || clientAddress == null) {
                channel.close();
                return;
            }
            channel.config().setKeepAlive(settings.isKeepAlive());
            ClientConnection connection =
                    gateway.add(clientAddress, remote.getPort(), made -> new NettySocket(made, channel));
            if (tls != null) {
                Supplier<SslHandler> handler = () -> {
                    limits.onTls(channel, remote.getAddress());
                    return tls.tls().accept(channel.alloc(), remote);
                };
                channel.pipeline().addLast(takesPlain ? new TlsOrPlain(handler) : handler.get());
                channel.pipeline().addLast(new Handshake(gateway, connection, tls));
            }
            channel.pipeline().addLast((NettySocket) connection.socket());
        }
    }
}
