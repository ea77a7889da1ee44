package synod.feature.mirror;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.server.json.Json;
import synod.service.mirror.state.Position;

/** Writes the HTTP answer of a change stream, as server-sent events or JSON lines. For the thread of its channel only. */
// Ignore these futures: a failed write also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class ChangeWriter {
    private final Channel channel;
    private final boolean isSse;
    private StringBuilder text = new StringBuilder();
    private boolean isBegun;

    ChangeWriter(Channel channel, boolean isSse) {
        this.channel = channel;
        this.isSse = isSse;
    }

    /** Answers with an error, and closes the connection. */
    static void refuse(Channel channel, HttpResponseStatus status, Map<String, ?> fields) {
        ByteBuf body = ByteBufUtil.writeUtf8(channel.alloc(), Json.compact(fields) + "\n");
        HttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
        describe(response, "application/json").set(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
        channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    private static HttpHeaders describe(HttpResponse response, String type) {
        return response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, type)
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set("x-content-type-options", "nosniff")
                // Otherwise nginx holds changes back until they fill its buffer.
                .set("x-accel-buffering", "no")
                .set(HttpHeaderNames.CONNECTION, "close");
    }

    boolean isBegun() {
        return isBegun;
    }

    /** Sends the status 200, unless it is sent. */
    void begin() {
        if (!isBegun) {
            isBegun = true;
            HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            describe(response, isSse ? "text/event-stream; charset=utf-8" : "application/x-ndjson")
                    .set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
            channel.writeAndFlush(response);
        }
    }

    /** Adds an event to the next {@link #flush}. */
    void add(Map<String, @Nullable Object> event) {
        Object id = event.get("id");
        if (isSse && id != null) {
            text.append("id: ").append(id).append('\n');
        }
        text.append(isSse ? "data: " : "").append(Json.compact(event)).append(isSse ? "\n\n" : "\n");
    }

    /** Tells that the reader has all events up to a position. A browser stores the position and reports no event. */
    void heartbeat(Position position) {
        if (isSse) {
            text.append(": heartbeat\nid: ").append(position).append("\n\n");
        } else {
            add(ChangeEvents.begin("heartbeat", position.toString()));
        }
    }

    /** Sends the added events. The future ends when the operating system has taken them. */
    ChannelFuture flush() {
        // Without the exact length, Netty reserves three bytes for each character.
        int length = ByteBufUtil.utf8Bytes(text);
        ByteBuf bytes = channel.alloc().buffer(length);
        ByteBufUtil.reserveAndWriteUtf8(bytes, text, length);
        // The old builder would keep the room of its longest text.
        text = new StringBuilder();
        return channel.writeAndFlush(new DefaultHttpContent(bytes));
    }

    /** Ends the answer with an error: as its status before the first event, and as a last event afterwards. */
    void fail(HttpResponseStatus status, Map<String, String> fields) {
        if (isBegun) {
            Map<String, @Nullable Object> event = ChangeEvents.begin("error", null);
            event.putAll(fields);
            add(event);
            flush();
            channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT).addListener(ChannelFutureListener.CLOSE);
        } else {
            refuse(channel, status, fields);
        }
    }
}
