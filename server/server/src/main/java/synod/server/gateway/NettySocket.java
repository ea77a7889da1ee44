package synod.server.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Socket of a client that is a Netty channel, for Java NIO and for TLS. */
// Ignore these futures: a failed write or close also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class NettySocket extends ChannelInboundHandlerAdapter implements ClientSocket {
    private final ClientConnection connection;
    private final Channel channel;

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
        int length = bytes.readableBytes();
        channel.write(bytes).addListener(written -> {
            if (written.isSuccess()) {
                connection.onSent(length);
            } else if (channel.isActive()) {
                connection.onFailure(written.cause());
            }
        });
    }

    @Override
    public void flush() {
        channel.flush();
    }

    @Override
    public void closeAfterWriting() {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        channel.eventLoop().schedule(() -> channel.close(), CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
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
    public boolean isWritable() {
        return channel.isWritable();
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
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        connection.onWritable(channel.isWritable());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        connection.onClosed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        connection.onFailure(cause);
    }
}
