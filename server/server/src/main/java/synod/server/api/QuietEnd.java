package synod.server.api;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Last handler of a connection that only sends. It drops the input, and closes the connection after an error. */
// Ignore the future: nothing follows the close.
@SuppressWarnings("FutureReturnValueIgnored")
final class QuietEnd extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger("admin");

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ReferenceCountUtil.release(message);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.debug("closing an HTTP connection", cause);
        context.close();
    }
}
