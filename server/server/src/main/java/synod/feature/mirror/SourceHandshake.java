package synod.feature.mirror;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketClientHandshaker;
import io.netty.handler.codec.http.websocketx.WebSocketClientHandshakerFactory;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.net.URI;
import java.util.function.BiConsumer;
import synod.server.security.Tls;
import synod.service.mirror.tasks.MirrorLink;
import synod.service.mirror.tasks.MirrorMessage;

/** Opens a link on a new connection to a source: it sends the login, and asks for a WebSocket. */
// Ignore these futures: a failed write also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class SourceHandshake extends SimpleChannelInboundHandler<FullHttpResponse> {
    private static final int MAX_ANSWER_BYTES = 16 << 10;
    private static final int MAX_SECONDS = 15;

    private final WebSocketClientHandshaker handshaker;
    private final BiConsumer<Channel, HttpHeaders> opened;
    private final MirrorLink receiver;

    /**
     * @param login a scheme, a colon and the secret
     * @param opened receives the channel and the headers of the answer after the handshake
     * @param receiver hears of a failure before that
     */
    SourceHandshake(SourceAddress address, String login, BiConsumer<Channel, HttpHeaders> opened, MirrorLink receiver) {
        HttpHeaders headers = new DefaultHttpHeaders().set(HttpHeaderNames.AUTHORIZATION, login.replaceFirst(":", " "));
        // URI has no host for a name with an underscore.
        headers.set(HttpHeaderNames.HOST, address.port().toString());
        URI uri = URI.create("ws://" + address.port() + MirrorRoutes.LINK);
        this.handshaker = WebSocketClientHandshakerFactory.newHandshaker(
                uri,
                WebSocketVersion.V13,
                null,
                false,
                headers,
                MirrorMessage.MAX_BYTES,
                true,
                false,
                -1,
                false,
                false);
        this.opened = opened;
        this.receiver = receiver;
    }

    /** Adds this handler and the codec to a new channel. */
    void addTo(Channel channel) {
        channel.pipeline()
                .addLast(
                        new ReadTimeoutHandler(MAX_SECONDS),
                        new HttpClientCodec(),
                        new HttpObjectAggregator(MAX_ANSWER_BYTES),
                        this);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        handshaker.handshake(context.channel());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
        int status = response.status().code();
        if (status == HttpResponseStatus.SWITCHING_PROTOCOLS.code()) {
            handshaker.finishHandshake(context.channel(), response);
            context.pipeline().remove(this).remove(ReadTimeoutHandler.class);
            opened.accept(context.channel(), response.headers());
            return;
        }
        if (response.decoderResult().isFailure() || status == HttpResponseStatus.NOT_FOUND.code()) {
            receiver.close("this is not the admin port of a Synod server: see admin.serverPort of the source");
        } else if (status == HttpResponseStatus.UNAUTHORIZED.code() || status == HttpResponseStatus.FORBIDDEN.code()) {
            receiver.send(
                    MirrorMessage.refusal(
                            MirrorMessage.Reason.DENIED,
                            "the source refuses the login. It needs a token with the role mirror on each of its servers, see synod token --help"));
        } else {
            receiver.close("the server cannot take a mirror now (HTTP status " + status + ")");
        }
        context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        receiver.close(
                "the server has closed the connection. Check that this is the admin port of the source, and whether it needs https://");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        receiver.close(Tls.reason(cause));
        context.close();
    }
}
