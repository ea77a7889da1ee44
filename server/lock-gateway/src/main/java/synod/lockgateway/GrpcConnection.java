package synod.lockgateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.jspecify.annotations.Nullable;
import synod.server.security.SaslExchange;

/** One connection of the lock port, with the memory that it uses. As a handler, it stops reading while the client does not read. */
final class GrpcConnection extends ChannelInboundHandlerAdapter {
    final Channel channel;
    final String address;

    /** The calls that wait for the lock service. */
    final SharedBytes.Account calls;

    /** The streams, with incomplete requests and unread replies. */
    final SharedBytes.Account buffers;

    /** The SASL login that waits for its next token. For the thread of gRPC only. */
    @Nullable
    SaslExchange login;

    /** True while another thread checks a token. For the thread of gRPC only. */
    boolean isCheckingLogin;

    GrpcConnection(Channel channel, String address, SharedBytes ofCalls, SharedBytes ofBuffers) {
        this.channel = channel;
        this.address = address;
        this.calls = ofCalls.new Account(this);
        this.buffers = ofBuffers.new Account(this);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        // Flow control of HTTP/2 does not cover the answers to pings and refused calls.
        channel.config().setAutoRead(channel.isWritable());
        context.fireChannelWritabilityChanged();
    }
}
