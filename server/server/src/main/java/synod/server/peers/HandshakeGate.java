package synod.server.peers;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Handler that hides a connection from the next handler until its TLS handshake is complete. So an attempt to connect includes
 * its handshake, and the timeouts of later steps do not. A handshake that ends without an alert becomes an exception, like
 * any other failure of TLS.
 */
// Ignore these futures: a failed close has no consequence, and the timer only closes.
@SuppressWarnings("FutureReturnValueIgnored")
final class HandshakeGate extends ChannelInboundHandlerAdapter {
    private final boolean isDialled;
    private final long timeoutMillis;

    HandshakeGate(boolean isDialled, long timeoutMillis) {
        this.isDialled = isDialled;
        this.timeoutMillis = timeoutMillis;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (!hasTls(context)) {
            // The port also accepts plain connections. Before the first byte, no handler of TLS limits the time.
            context.executor().schedule(() -> closeIfSilent(context), timeoutMillis, TimeUnit.MILLISECONDS);
        }
    }

    private static void closeIfSilent(ChannelHandlerContext context) {
        if (!context.isRemoved() && !hasTls(context)) {
            context.channel().close();
        }
    }

    private static boolean hasTls(ChannelHandlerContext context) {
        return context.pipeline().get(SslHandler.class) != null;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        pass(context);
        context.fireChannelRead(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent end)) {
            context.fireUserEventTriggered(event);
        } else if (end.isSuccess()) {
            pass(context);
        } else if (end.cause() instanceof SslHandshakeTimeoutException) {
            context.fireExceptionCaught(new SSLException("it has not finished within " + timeoutMillis
                    + " ms. If the servers lack processor time, raise ssl.quorum.handshakeDetectionTimeoutMillis"));
        } else if (isDialled && end.cause() instanceof ClosedChannelException) {
            // Not for accepted connections, because port checks connect and close.
            context.fireExceptionCaught(
                    new SSLException("that server has closed the connection. It may lack sslQuorum=true"));
        }
    }

    private void pass(ChannelHandlerContext context) {
        DeferredClose deferred = context.pipeline().get(DeferredClose.class);
        if (deferred != null) {
            deferred.end(context.channel());
        }
        context.pipeline().remove(this);
        context.fireChannelActive();
    }
}
