package synod.feature.locks;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.dns.DatagramDnsQuery;
import io.netty.handler.codec.dns.DatagramDnsQueryDecoder;
import io.netty.handler.codec.dns.DatagramDnsResponse;
import io.netty.handler.codec.dns.DatagramDnsResponseEncoder;
import io.netty.handler.codec.dns.DefaultDnsResponse;
import io.netty.handler.codec.dns.DnsQuery;
import io.netty.handler.codec.dns.DnsRecordDecoder;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.TcpDnsQueryDecoder;
import io.netty.handler.codec.dns.TcpDnsResponseEncoder;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.HostPort;
import synod.server.net.PortQuota;
import synod.server.net.Sockets;

/** Answers the DNS queries for one cell, over UDP and TCP. {@link CellZone} lists the records. */
@SuppressWarnings("FutureReturnValueIgnored") // A client repeats a query whose response is lost.
public final class DnsResponder implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("synod.dns");
    private static final int UDP_BYTES = 512;
    private static final int TCP_BYTES = 0xffff;
    private static final int IDLE_SECONDS = 5;
    private static final int MAX_SECONDS = 30;

    /** A query has one name of at most 255 bytes, and a few options. */
    private static final int MAX_QUERY_BYTES = 1_024;

    private static final WriteBufferWaterMark UNSENT_BYTES = new WriteBufferWaterMark(4 << 10, 8 << 10);

    private final Sockets sockets = Sockets.open(Sockets.Kind.NIO, "synod-dns");
    private final String cell;
    private final Supplier<List<CellServer>> servers;
    private final int port;
    private final PortQuota quota;
    private final Map<InetAddress, Integer> counts = new HashMap<>();

    /**
     * Opens the port.
     *
     * @param cell the name of the zone, in lower case
     * @param servers returns the present servers; must not block
     * @param quota the TCP connections that the port may have
     * @throws IOException if the address cannot be used
     */
    public DnsResponder(HostPort address, String cell, Supplier<List<CellServer>> servers, PortQuota quota)
            throws IOException {
        this.quota = quota;
        this.cell = cell;
        this.servers = servers;
        this.port = await(address, sockets.listen(address, -1, initializer(this::onConnection)));
        Bootstrap datagrams = new Bootstrap()
                .group(sockets.loop())
                .channel(NioDatagramChannel.class)
                .handler(initializer(channel -> channel.pipeline()
                        .addLast(new DatagramDnsQueryDecoder(), new DatagramDnsResponseEncoder(), new Queries())));
        await(address, datagrams.bind(Sockets.resolve(new HostPort(address.host(), port))));
    }

    private static ChannelInitializer<Channel> initializer(Consumer<Channel> action) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                action.accept(channel);
            }
        };
    }

    private int await(HostPort address, ChannelFuture bound) throws IOException {
        if (!bound.awaitUninterruptibly().isSuccess()) {
            close();
            throw new IOException(
                    "cannot listen on " + address + ", the address of synod.locks.dnsPort: " + Sockets.reason(bound));
        }
        return ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }

    private void onConnection(Channel channel) {
        if (!(channel.remoteAddress() instanceof InetSocketAddress remote) || !admits(remote.getAddress())) {
            channel.close();
            return;
        }
        // A client that sends a byte from time to time is never idle.
        Future<?> timer = channel.eventLoop().schedule(() -> channel.close(), MAX_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(closed -> {
            timer.cancel(false);
            counts.computeIfPresent(remote.getAddress(), (same, count) -> count == 1 ? null : count - 1);
            quota.onClosed(false);
        });
        channel.config().setWriteBufferWaterMark(UNSENT_BYTES);
        channel.pipeline()
                .addLast(
                        new ReadTimeoutHandler(IDLE_SECONDS),
                        new TcpDnsQueryDecoder(DnsRecordDecoder.DEFAULT, MAX_QUERY_BYTES),
                        new TcpDnsResponseEncoder(),
                        new Queries());
    }

    private boolean admits(InetAddress address) {
        int maxOfAddress = quota.maxConnections(false) * 3 / 4;
        if (counts.getOrDefault(address, 0) >= maxOfAddress) {
            quota.report(
                    PortQuota.Limit.ADDRESS,
                    "refused a connection from " + address.getHostAddress() + ": this address has " + maxOfAddress
                            + ", three quarters of the port. Use UDP, or fewer connections");
            return false;
        }
        if (!quota.admits(address.getHostAddress(), false)) {
            return false;
        }
        counts.merge(address, 1, Integer::sum);
        return true;
    }

    /** Returns the number of the port. */
    public int port() {
        return port;
    }

    @Override
    public void close() {
        sockets.close();
    }

    private final class Queries extends SimpleChannelInboundHandler<DnsQuery> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, DnsQuery query) {
            // Drop the queries of a client that does not read the responses.
            if (context.channel().isWritable()) {
                DnsResponse response = query instanceof DatagramDnsQuery datagram
                        ? new DatagramDnsResponse(
                                /* sender= */ datagram.recipient(), /* recipient= */ datagram.sender(), query.id())
                        : new DefaultDnsResponse(query.id());
                new CellZone(cell, servers.get())
                        .answer(query, response, query instanceof DatagramDnsQuery ? UDP_BYTES : TCP_BYTES);
                context.writeAndFlush(response);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            log.debug("dropped a DNS query", cause);
            if (!(context.channel() instanceof NioDatagramChannel)) {
                context.close();
            }
        }
    }
}
