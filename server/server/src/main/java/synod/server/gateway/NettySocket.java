package synod.server.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Socket of a client that is a Netty channel, for Java NIO and for TLS. */
// Ignore these futures: a failed write or close also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class NettySocket extends ChannelInboundHandlerAdapter implements ClientSocket {
    private final ClientConnection connection;
    private final Channel channel;

    /** The channel would send its own queue regardless of the lease, so it gets one piece at a time. */
    private final ArrayDeque<ByteBuf> unsent = new ArrayDeque<>(1);

    private boolean isSending;
    private boolean isFull;
    private boolean isClosing;

    NettySocket(ClientConnection connection, Channel channel) {
        this.connection = connection;
        this.channel = channel;
    }

    @Override
    public boolean isOpen() {
        return channel.isActive();
    }

    @Override
    public @Nullable InetSocketAddress localAddress() {
        return (InetSocketAddress) channel.localAddress();
    }

    @Override
    public boolean isSecure() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    @Override
    public ByteBuf buffer(int capacity) {
        return channel.alloc().ioBuffer(capacity);
    }

    @Override
    public void write(ByteBuf bytes) {
        if (channel.isActive()) {
            unsent.addLast(bytes);
        } else {
            bytes.release();
        }
    }

    @Override
    public void flush() {
        while (!isSending && !unsent.isEmpty()) {
            ByteBuf first = unsent.getFirst();
            send(
                    first.readableBytes() > KERNEL_UNSENT_BYTES
                            ? first.readRetainedSlice(KERNEL_UNSENT_BYTES)
                            : unsent.removeFirst());
        }
        isFull = isSending;
        if (isClosing && !isFull) {
            channel.close();
        }
    }

    private void send(ByteBuf piece) {
        int length = piece.readableBytes();
        ChannelFuture write = channel.writeAndFlush(piece);
        if (write.isSuccess()) {
            connection.onSent(length);
            return;
        }
        isSending = true;
        write.addListener(written -> {
            if (written.isSuccess()) {
                onRoom(length);
            } else if (channel.isActive()) {
                connection.onFailure(written.cause());
            }
        });
    }

    private void onRoom(int sentBytes) {
        isSending = false;
        isFull = !unsent.isEmpty();
        connection.onSent(sentBytes);
        if (isClosing) {
            flush();
        } else {
            connection.onDraining();
        }
    }

    @Override
    public void closeAfterWriting() {
        isClosing = true;
        flush();
        channel.eventLoop().schedule(() -> channel.close(), CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void reset() {
        if (channel.isOpen()) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
        }
        close();
    }

    private void dropUnsent() {
        unsent.forEach(ByteBuf::release);
        unsent.clear();
    }

    @Override
    public void close() {
        dropUnsent();
        // The handler for TLS would keep the unsent bytes for seconds, in order to send its last record after them.
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null && connection.unsentBytes() > 0) {
            first.close();
        } else {
            channel.close();
        }
    }

    @Override
    public void setReading(boolean on) {
        channel.config().setAutoRead(on);
    }

    @Override
    public boolean isFull() {
        return isFull;
    }

    @Override
    public void limitKernelBytes(boolean isLimited) {
        if (channel.isOpen() && !setLowWater(isLimited ? KERNEL_UNSENT_BYTES : 0)) {
            channel.config().setOption(ChannelOption.SO_SNDBUF, KERNEL_BUFFER_BYTES);
        }
    }

    /** Returns false if the transport or the kernel lacks the option. */
    private boolean setLowWater(long bytes) {
        try {
            return channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, bytes);
        } catch (ChannelException e) {
            return false;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            connection.onBytes(in);
        } finally {
            in.release();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        dropUnsent();
        connection.onClosed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        connection.onFailure(cause);
    }
}
