package synod.server.security;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.util.function.Supplier;

/**
 * Handler for ports that accept connections with and without TLS. It looks at the first byte. A TLS connection starts with
 * the type of its handshake record. No other client sends this byte first, neither in the length of a frame nor in a
 * four-letter command.
 */
public final class TlsOrPlain extends ChannelInboundHandlerAdapter {
    private static final int HANDSHAKE_RECORD = 0x16;

    private final Supplier<SslHandler> tls;

    /** @param tls creates the handler for a connection with TLS */
    public TlsOrPlain(Supplier<SslHandler> tls) {
        this.tls = tls;
    }

    /** Returns true if a connection with this first byte uses TLS. */
    public static boolean isTls(byte first) {
        return first == HANDSHAKE_RECORD;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (!in.isReadable()) {
            in.release();
            return;
        }
        if (isTls(in.getByte(in.readerIndex()))) {
            context.pipeline().addAfter(context.name(), null, tls.get());
        }
        context.fireChannelRead(message);
        context.pipeline().remove(this);
    }
}
