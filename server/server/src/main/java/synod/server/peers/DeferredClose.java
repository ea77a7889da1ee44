package synod.server.peers;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;

/**
 * Keeps an accepted connection open until its TLS handshake has ended, although the other side has closed it.
 *
 * <p>With TLS 1.3, the dialling server finishes first. It can send its hello and close while another thread still checks its certificate
 * here. The TLS handler would then drop that hello, so this handler precedes it. The timeout of the handshake limits the delay.
 */
// Ignore these futures: a failed close has no consequence, and a write has its promise.
@SuppressWarnings("FutureReturnValueIgnored")
final class DeferredClose extends ChannelDuplexHandler {
    private boolean hasSent;
    private boolean isAnswered;
    private boolean isInputClosed;

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        hasSent |= message instanceof ByteBuf bytes && bytes.isReadable();
        context.write(message, promise);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        // The other side cannot have finished before that, so a port check still ends at once.
        if (hasSent && !isAnswered) {
            isAnswered = true;
            context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        }
        context.fireChannelRead(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            isInputClosed = true;
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    /** The handshake is complete. A deferred close follows the bytes that the TLS handler still holds. */
    void end(Channel channel) {
        channel.pipeline().remove(this);
        if (isInputClosed) {
            channel.eventLoop().execute(channel::close);
        } else {
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
        }
    }
}
