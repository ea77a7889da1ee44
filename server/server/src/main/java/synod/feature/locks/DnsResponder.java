package synod.feature.locks;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.server.net.PortQuota;
import synod.server.net.Sockets;

/**
 * Answers the DNS queries for one cell, over UDP and TCP. {@link CellZone} lists the records.
 *
 * <ul>
 *   <li>Another zone or class, or a zone transfer, gets REFUSED. Another operation, such as an update, gets NOTIMP.
 *   <li>A malformed query, one without exactly one question, and one with two OPT records get FORMERR. EDNS above version 0 gets
 *       BADVERS.
 *   <li>A datagram has at most 512 bytes, or with EDNS the client's size up to 1,232 bytes. A longer answer is truncated.
 *   <li>A TCP connection can carry many queries. It ends after 5 seconds without a query, and after 30 seconds in all.
 * </ul>
 */
@SuppressWarnings("FutureReturnValueIgnored") // A client repeats a query whose response is lost.
public final class DnsResponder implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("synod.dns");
    private static final int IDLE_SECONDS = 5;
    private static final int MAX_SECONDS = 30;

    /** A query has one name of at most 255 bytes, and options such as padding. */
    private static final int MAX_QUERY_BYTES = 4_096;

    /** A connection gets the responses to all queries of one read, also if it takes no more bytes. */
    private static final int READ_BYTES = 512;

    private static final WriteBufferWaterMark UNSENT_BYTES = new WriteBufferWaterMark(4 << 10, 8 << 10);

    private final Sockets sockets;
    private final String cell;
    private final Supplier<List<CellServer>> servers;
    private final int port;
    private final PortQuota quota;
    private final Map<InetAddress, Integer> counts = new HashMap<>();
    private final Map<DnsAnswer.Code, Long> responses = new ConcurrentHashMap<>();

    /**
     * Opens the port.
     *
     * @param cell the name of the zone, in lower case
     * @param servers returns the present servers; must not block
     * @param quota the TCP connections that the port may have
     * @throws IOException if the address cannot be used
     */
    public DnsResponder(
            HostPort address, String cell, Supplier<List<CellServer>> servers, PortQuota quota, Sockets.Kind transport)
            throws IOException {
        this.sockets = Sockets.open(transport, "synod-dns");
        this.quota = quota;
        this.cell = cell;
        this.servers = servers;
        this.port = await(address, sockets.listen(address, -1, initializer(this::onConnection)));
        InetSocketAddress local = Sockets.resolve(new HostPort(address.host(), port));
        await(address, new DatagramPort(sockets, local, MAX_QUERY_BYTES, query -> answer(query, true)).open());
    }

    /** Returns the response to a message; null if it is no query. */
    private @Nullable Bytes answer(byte[] message, boolean isDatagram) {
        DnsQuery query = DnsQuery.read(message);
        if (query == null) {
            return null;
        }
        DnsAnswer answer = new CellZone(cell, servers.get()).answer(query);
        responses.merge(answer.code(), 1L, Long::sum);
        return answer.encode(query, isDatagram);
    }

    /** Returns the number of responses with a code. Any thread may call it. */
    long responses(DnsAnswer.Code code) {
        return responses.getOrDefault(code, 0L);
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
        // The port has few connections, so busy clients must not keep them all (RFC 7766 10).
        Future<?> timer = channel.eventLoop().schedule(() -> channel.close(), MAX_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(closed -> {
            timer.cancel(false);
            counts.computeIfPresent(remote.getAddress(), (same, count) -> count == 1 ? null : count - 1);
            quota.onClosed(false);
        });
        channel.config().setWriteBufferWaterMark(UNSENT_BYTES);
        channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(READ_BYTES));
        channel.pipeline()
                .addLast(
                        new LengthFieldBasedFrameDecoder(MAX_QUERY_BYTES, 0, Short.BYTES, 0, Short.BYTES),
                        // Only a whole query ends the idle time (RFC 7766 6.2.3).
                        new ReadTimeoutHandler(IDLE_SECONDS),
                        new LengthFieldPrepender(Short.BYTES),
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

    /** Answers the queries of one TCP connection, in their order. */
    private final class Queries extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf query) {
            Bytes response = answer(ByteBufUtil.getBytes(query), false);
            if (response == null) {
                context.close();
            } else {
                context.writeAndFlush(Unpooled.wrappedBuffer(response.toArray()));
            }
        }

        /** A client may send queries ahead, and does not repeat them over TCP (RFC 7766 6.2.1.1). So they wait while it is slow. */
        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            context.channel().config().setAutoRead(context.channel().isWritable());
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            log.debug("closed a DNS connection", cause);
            context.close();
        }
    }
}
