package synod.server.api;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminConnection;
import synod.server.json.Json;

/** Limit for event streams and relayed requests. It is below that of the HTTP server, so that viewers cannot keep out mirrors. */
// Ignore these futures: a failed write also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class LastingAnswers {
    private static final int MAX_OPEN = 32;

    /** Only the thread of the HTTP server uses this number. */
    private int open;

    /** Returns an answer that gives the connection to an owner, or refuses it if there are too many. */
    AdminAnswer of(AdminConnection owner) {
        return AdminAnswer.ofConnection((request, channel) -> {
            channel.pipeline().addLast(new QuietEnd());
            if (open == MAX_OPEN) {
                String error = "this server has " + MAX_OPEN
                        + " event streams and requests for other members: close a page, or use another server";
                refuse(channel, new ApiException(ApiException.BUSY, "busy", error));
                return;
            }
            open++;
            channel.closeFuture().addListener(closed -> open--);
            owner.take(request, channel);
        });
    }

    /** Sends a refusal on a connection that has no answer yet, and closes it. */
    static void refuse(Channel channel, ApiException refusal) {
        AdminAnswer answer = refusal.answer();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>(answer.fields());
        fields.put("error", answer.error());
        ByteBuf body = ByteBufUtil.writeUtf8(channel.alloc(), Json.compact(fields) + "\n");
        HttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(answer.status()), body);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, "application/json")
                .set(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes())
                .set(HttpHeaderNames.CONNECTION, "close");
        channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }
}
