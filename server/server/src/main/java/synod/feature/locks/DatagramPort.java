package synod.feature.locks;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.unix.UnixChannelOption;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Bytes;
import synod.server.net.Sockets;

/**
 * A UDP port that answers from the address that the client has asked. Clients drop all other answers.
 *
 * <p>A socket for all addresses sends from the address that the routes choose, and Java cannot name another one. So such a port
 * also has a socket for each local address. The socket for all addresses then receives only the requests for further ones.
 */
@ChannelHandler.Sharable
@SuppressWarnings("FutureReturnValueIgnored") // A client repeats a request whose answer is lost.
final class DatagramPort extends SimpleChannelInboundHandler<DatagramPacket> {
    private static final Logger log = LoggerFactory.getLogger("synod.dns");
    private static final int MAX_ADDRESSES = 32;
    private static final long SCAN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Sockets sockets;
    private final InetSocketAddress address;
    private final int maxBytes;
    private final Function<byte[], @Nullable Bytes> answers;

    /** The sockets for single addresses, oldest first. For the event loop only. */
    private final Map<InetAddress, ChannelFuture> singles = new LinkedHashMap<>();

    private long scanAt = System.nanoTime();

    /**
     * @param maxBytes a longer request loses its end
     * @param answers returns the answer to a request, or null for none
     */
    DatagramPort(Sockets sockets, InetSocketAddress address, int maxBytes, Function<byte[], @Nullable Bytes> answers) {
        this.sockets = sockets;
        this.address = address;
        this.maxBytes = maxBytes;
        this.answers = answers;
    }

    /** Opens the port. Its sockets end with the event loop. */
    ChannelFuture open() {
        ChannelFuture bound = bind(address);
        if (isWildcard(address)) {
            bound.awaitUninterruptibly();
            sockets.loop().submit(this::scan).syncUninterruptibly();
        }
        return bound;
    }

    private static boolean isWildcard(InetSocketAddress local) {
        return !local.isUnresolved() && local.getAddress().isAnyLocalAddress();
    }

    private ChannelFuture bind(InetSocketAddress local) {
        Bootstrap bootstrap = new Bootstrap()
                .group(sockets.loop())
                .channel(sockets.isEpoll() ? EpollDatagramChannel.class : NioDatagramChannel.class)
                .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(maxBytes))
                .handler(this);
        if (isWildcard(address)) {
            // With SO_REUSEADDR, the processes of other users could take the port too.
            bootstrap.option(
                    sockets.isEpoll()
                            ? UnixChannelOption.SO_REUSEPORT
                            : NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT),
                    true);
        }
        if (isWildcard(local) && sockets.isEpoll()) {
            // Linux then reports the recipient of IPv4 packets. It may belong to no interface, as 127.0.0.2 does.
            bootstrap.option(EpollChannelOption.IP_RECVORIGDSTADDR, true);
        }
        return bootstrap.bind(local);
    }

    private void scan() {
        try {
            NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .limit(MAX_ADDRESSES)
                    .forEach(this::single);
        } catch (SocketException e) {
            log.debug("cannot list the addresses of this machine", e);
        }
    }

    /** Returns the socket for one address. Opens it if it is missing. */
    private ChannelFuture single(InetAddress local) {
        ChannelFuture known = singles.get(local);
        if (known != null) {
            return known;
        }
        if (singles.size() == MAX_ADDRESSES) {
            Iterator<ChannelFuture> oldest = singles.values().iterator();
            oldest.next().channel().close();
            oldest.remove();
        }
        ChannelFuture bound = bind(new InetSocketAddress(local, address.getPort()));
        singles.put(local, bound);
        bound.addListener(done -> {
            if (!done.isSuccess()) {
                log.debug("cannot listen on {}", local, done.cause());
                singles.remove(local, bound);
            }
        });
        return bound;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket request) {
        Bytes answer = answers.apply(ByteBufUtil.getBytes(request.content()));
        if (answer == null) {
            return;
        }
        Channel receiver = context.channel();
        InetSocketAddress client = request.sender();
        if (!isWildcard((InetSocketAddress) receiver.localAddress())) {
            send(receiver, answer, client);
        } else if (!isWildcard(request.recipient())) {
            ChannelFuture bound = single(request.recipient().getAddress());
            bound.addListener(done -> send(done.isSuccess() ? bound.channel() : receiver, answer, client));
        } else {
            // The machine may have a new address. If this answer has the wrong sender, the client's next attempt
            // succeeds.
            if (System.nanoTime() - scanAt >= 0) {
                scanAt = System.nanoTime() + SCAN_NANOS;
                scan();
            }
            send(receiver, answer, client);
        }
    }

    private static void send(Channel channel, Bytes answer, InetSocketAddress client) {
        if (channel.isWritable()) {
            channel.writeAndFlush(new DatagramPacket(Unpooled.wrappedBuffer(answer.toArray()), client));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.debug("dropped a DNS query", cause);
    }
}
