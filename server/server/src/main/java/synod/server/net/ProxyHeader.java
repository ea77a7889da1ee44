package synod.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.server.process.RateLimitedLog;

/**
 * Closes a connection that begins with a header of the PROXY protocol, and logs this cause. The protocol of the port would report a
 * misleading one, such as a frame that is too long. A proxy sends the header in one piece, so this handler sees only the first read.
 */
// Ignore the future: a connection that fails to close is closed already.
@SuppressWarnings("FutureReturnValueIgnored")
public final class ProxyHeader extends ChannelInboundHandlerAdapter {
    /** The cause and the cure, for a log line about a connection. */
    public static final String REASON =
            "it begins with a header of the PROXY protocol, which this server does not read."
                    + " Turn it off in the proxy: remove send-proxy or send-proxy-v2 in HAProxy, or proxy_protocol in nginx";

    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final long LOG_INTERVAL_NANOS = 60_000_000_000L;

    /** The first bytes of version 1: {@code PROX}. */
    private static final int TEXT_START = 0x50524f58;

    /** The first eight bytes of version 2. A request of HTTP may begin with the first four. */
    private static final long BINARY_START = 0x0d0a0d0a000d0a51L;

    private final RateLimitedLog lineLimit;
    private boolean isRefused;

    /** @param lineLimit from {@link #newLineLimit}, shared by the connections of one port */
    public ProxyHeader(RateLimitedLog lineLimit) {
        this.lineLimit = lineLimit;
    }

    /** Returns the limit for the log lines of one port. */
    public static RateLimitedLog newLineLimit() {
        return new RateLimitedLog(LOG_INTERVAL_NANOS);
    }

    /** Returns true if a header begins with these four bytes. */
    public static boolean beginsWith(int first) {
        return first == TEXT_START || first == (int) (BINARY_START >>> Integer.SIZE);
    }

    private static boolean isAtStartOf(ByteBuf in) {
        return in.readableBytes() >= Long.BYTES
                && (in.getInt(in.readerIndex()) == TEXT_START || in.getLong(in.readerIndex()) == BINARY_START);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (!isRefused && !isAtStartOf(in)) {
            context.pipeline().remove(this);
            context.fireChannelRead(message);
            return;
        }
        isRefused = true;
        in.release();
        if (context.channel().remoteAddress() instanceof InetSocketAddress from
                && context.channel().localAddress() instanceof InetSocketAddress to
                && lineLimit.allows("", System.nanoTime()) >= 0) {
            log.warn(
                    "closed a connection from {} to port {}: {}",
                    from.getAddress().getHostAddress(),
                    to.getPort(),
                    REASON);
        }
        context.close();
    }
}
