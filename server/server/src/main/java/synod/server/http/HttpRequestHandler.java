package synod.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Bytes;
import synod.server.json.Json;
import synod.server.net.PortQuota.Limit;

/**
 * Handler of one HTTP connection, which has one request and one answer. It ignores the body of the request,
 * unless the command reads it. It sends a
 * long answer in parts and reads each part after the previous one has left, so that a slow receiver needs memory for
 * one part only.
 */
// Ignore these futures: a failed write also closes the connection.
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpRequestHandler extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger log = LoggerFactory.getLogger("admin");
    private static final int PIECE_BYTES = HttpConnections.SHORT_ANSWER_BYTES;

    /** The codec removes the body from the answer to HEAD. HAProxy checks the health with OPTIONS. */
    private static final Set<HttpMethod> METHODS =
            Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.POST, HttpMethod.OPTIONS);

    private static final Set<HttpMethod> WRITING_METHODS = Set.of(HttpMethod.PUT, HttpMethod.DELETE);

    private final Routes routes;
    private final int maxBodyBytes;
    private final int maxSeconds;
    private final HttpConnections connections;
    private String address = "";
    private @Nullable ScheduledFuture<?> timer;
    private boolean hasRequest;
    private boolean isReceived;
    private boolean isAnswered;

    /** True while the server computes the answer. */
    private boolean isComputing;

    /** True while this request counts as a command. The event loop works on it also after the connection has ended. */
    private boolean isCommand;

    private @Nullable AdminStream stream;

    /** True if a part of the stream has left since the last check of the time. */
    private boolean hasProgress;

    /** The request that waits for the rest of its body; null if there is none. */
    private @Nullable HttpRequest incomplete;

    /** The body so far. Its whole array counts against the budget until the route answers, also without a connection. */
    private byte[] received = new byte[0];

    private int receivedBytes;

    /**
     * @param maxBodyBytes the maximum length of a request's body
     * @param maxSeconds the maximum time of a connection, without the time to compute the answer or to send a long one
     */
    HttpRequestHandler(Routes routes, int maxBodyBytes, int maxSeconds, HttpConnections connections) {
        this.connections = connections;
        this.routes = routes;
        this.maxBodyBytes = maxBodyBytes;
        this.maxSeconds = maxSeconds;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        address = HttpConnections.address(context.channel());
        limitTime(context);
        context.fireChannelActive();
    }

    private void limitTime(ChannelHandlerContext context) {
        timer = context.executor().schedule(() -> onTimeOver(context), maxSeconds, TimeUnit.SECONDS);
    }

    private void onTimeOver(ChannelHandlerContext context) {
        if (!context.channel().isActive()) {
            // A route that has failed without an answer must not keep its share for ever.
            release();
        } else if (isComputing || hasProgress) {
            hasProgress = false;
            limitTime(context);
        } else {
            context.close();
        }
    }

    /** Gives back all that this request holds. The timer would keep this handler in memory. */
    private void release() {
        releaseBody();
        if (isCommand) {
            isCommand = false;
            connections.endCommand(address);
        }
        if (timer != null) {
            timer.cancel(false);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (part instanceof HttpRequest request && !hasRequest) {
            // Answer only the first request.
            hasRequest = true;
            onRequest(context, request);
        }
        if (part instanceof HttpContent content && incomplete != null) {
            onBody(context, incomplete, content);
        }
        if (part instanceof LastHttpContent) {
            isReceived = true;
            closeIfDone(context);
        }
    }

    private void onRequest(ChannelHandlerContext context, HttpRequest request) {
        HttpMethod method = request.method();
        if (request.decoderResult().isFailure() || !isDecodable(request.uri())) {
            answerWithStatus(context, HttpResponseStatus.BAD_REQUEST);
        } else if (method.equals(HttpMethod.TRACE)) {
            answerWithStatus(context, HttpResponseStatus.FORBIDDEN);
        } else if (method.equals(HttpMethod.OPTIONS) && !routes.isPage(request.uri())) {
            // As in ZooKeeper, this runs no command.
            answerWithStatus(context, HttpResponseStatus.OK);
        } else if (!METHODS.contains(method)
                && !(WRITING_METHODS.contains(method) && routes.bodyBytes(request.uri()) > 0)) {
            answerWithStatus(context, HttpResponseStatus.METHOD_NOT_ALLOWED);
        } else if (CrossSite.isForeign(request.headers())) {
            isReceived = true;
            answer(
                    context,
                    Routes.Page.of(
                            HttpResponseStatus.FORBIDDEN,
                            "text/plain; charset=utf-8",
                            CrossSite.reason(
                                            request.headers(),
                                            "a page of another site made this request: enter the address in the browser instead")
                                    + "\n"));
        } else if (routes.bodyBytes(request.uri()) > 0) {
            incomplete = request;
        } else if (HttpUtil.getContentLength(request, 0L) > maxBodyBytes && !routes.isUpload(request.uri())) {
            answerWithStatus(context, HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE);
        } else {
            route(context, request, Bytes.EMPTY);
        }
    }

    private static boolean isDecodable(String uri) {
        try {
            QueryStringDecoder query = new QueryStringDecoder(uri);
            return query.path() != null && query.parameters() != null;
        } catch (IllegalArgumentException wrongEscape) {
            return false;
        }
    }

    private void onBody(ChannelHandlerContext context, HttpRequest request, HttpContent content) {
        ByteBuf bytes = content.content();
        int max = routes.bodyBytes(request.uri());
        if (content.decoderResult().isFailure()) {
            answerWithStatus(context, HttpResponseStatus.BAD_REQUEST);
        } else if (bytes.readableBytes() > max - receivedBytes) {
            String error = "the body is longer than " + max + " bytes, see jute.maxbuffer";
            refuseBody(context, HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, "too_large", error);
        } else if (!makeRoom(receivedBytes + bytes.readableBytes(), max)) {
            String limit = "too many bodies of requests (bytes: " + connections.bodies() + ")";
            connections.report(Limit.REQUESTS, "refused a request from " + address + ": " + limit + ". Raise -Xmx");
            refuseAsBusy(context, "this server holds " + limit);
        } else {
            bytes.getBytes(bytes.readerIndex(), received, receivedBytes, bytes.readableBytes());
            receivedBytes += bytes.readableBytes();
            if (content instanceof LastHttpContent) {
                incomplete = null;
                route(context, request, Bytes.wrap(received).slice(0, receivedBytes));
            }
        }
    }

    private boolean makeRoom(int length, int max) {
        if (length <= received.length) {
            return true;
        }
        int capacity = (int) Math.min(max, Math.max(length, 2L * received.length));
        if (!connections.bodies().take(address, capacity - received.length)) {
            return false;
        }
        received = Arrays.copyOf(received, capacity);
        return true;
    }

    private void refuseAsBusy(ChannelHandlerContext context, String cause) {
        refuseBody(context, HttpResponseStatus.TOO_MANY_REQUESTS, "busy", cause + ": try again in a moment");
    }

    /** The connection stays open until the rest has arrived, so that the sender can read the answer. */
    private void refuseBody(ChannelHandlerContext context, HttpResponseStatus status, String code, String error) {
        answer(context, Routes.Page.of(status, "application/json", Json.compact(Map.of("code", code, "error", error))));
    }

    private void releaseBody() {
        incomplete = null;
        connections.bodies().giveBack(address, received.length);
        received = new byte[0];
        receivedBytes = 0;
    }

    private void route(ChannelHandlerContext context, HttpRequest request, Bytes body) {
        if (!routes.isPage(request.uri())) {
            isCommand = connections.beginCommand(context.channel(), address);
            if (!isCommand) {
                refuseAsBusy(context, "this server has too many requests in process");
                return;
            }
        }
        isComputing = true;
        routes.answer(request, body, address, context.executor(), page -> {
            AdminConnection owner = page.connection();
            isComputing = false;
            if (!context.channel().isActive()) {
                stream = page.stream();
                endStream();
                release();
            } else if (owner == null) {
                answer(context, page);
            } else {
                giveAway(context, request, owner);
            }
        });
    }

    private void giveAway(ChannelHandlerContext context, HttpRequest request, AdminConnection owner) {
        if (connections.mayLast(context.channel(), address)) {
            release();
            context.pipeline().remove(this).remove(IdleStateHandler.class);
            owner.take(request, context.channel());
        } else {
            answer(
                    context,
                    Routes.Page.of(
                            HttpResponseStatus.SERVICE_UNAVAILABLE,
                            "text/plain; charset=utf-8",
                            "this server has too many mirrors and readers of changes: use another one\n"));
        }
    }

    private void answerWithStatus(ChannelHandlerContext context, HttpResponseStatus status) {
        // Ignore the rest of the input.
        isReceived = true;
        answer(context, Routes.Page.of(status, "text/plain; charset=utf-8", status.reasonPhrase() + "\n"));
    }

    private void answer(ChannelHandlerContext context, Routes.Page page) {
        releaseBody();
        AdminStream body = page.stream();
        if (body == null) {
            answerWithText(context, page);
        } else {
            stream = body;
            HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, page.status());
            describe(response, page, body.length());
            context.writeAndFlush(response)
                    .addListener((ChannelFuture written) -> onPieceWritten(context, written, body, 0));
        }
    }

    private void answerWithText(ChannelHandlerContext context, Routes.Page page) {
        AddressBudget budget = connections.answers();
        // Pages have a bounded length, and monitoring needs them most when the server is in trouble.
        long room = isCommand ? Math.max(HttpConnections.SHORT_ANSWER_BYTES, budget.free(address)) : Long.MAX_VALUE;
        ByteBuf text = AnswerBytes.of(page.text(), context.alloc(), room);
        if (text == null) {
            refuseAnswer(context, budget);
            return;
        }
        int length = text.readableBytes();
        boolean isCounted = isCommand && length > HttpConnections.SHORT_ANSWER_BYTES && budget.take(address, length);
        DefaultFullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, page.status(), text);
        describe(response, page, length);
        context.writeAndFlush(response).addListener((ChannelFuture written) -> {
            budget.giveBack(address, isCounted ? length : 0);
            onAnswered(context, written);
        });
    }

    private void refuseAnswer(ChannelHandlerContext context, AddressBudget budget) {
        boolean isTooLong = budget.free(address) == budget.maxOfAddress();
        String cause = isTooLong
                ? "the answer is longer than " + budget.maxOfAddress() + " bytes"
                : "clients have not read their earlier answers (bytes: " + budget + ")";
        connections.report(Limit.BUFFERS, "refused a request from " + address + ": " + cause + ". Raise -Xmx");
        if (isTooLong) {
            String error = cause + ": use a paginated endpoint, or raise -Xmx";
            refuseBody(context, HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, "too_large", error);
        } else {
            refuseAsBusy(context, cause);
        }
    }

    private static void describe(HttpResponse response, Routes.Page page, long length) {
        page.headers().forEach(response.headers()::set);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, page.type())
                .set(HttpHeaderNames.CONTENT_LENGTH, length)
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set("x-content-type-options", "nosniff")
                .set(HttpHeaderNames.CONNECTION, "close");
    }

    private void onPieceWritten(ChannelHandlerContext context, ChannelFuture written, AdminStream body, long offset) {
        hasProgress = true;
        if (!written.isSuccess()) {
            context.close();
        } else if (offset == body.length()) {
            endStream();
            context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT)
                    .addListener((ChannelFuture last) -> onAnswered(context, last));
        } else {
            body.read(offset, PIECE_BYTES, piece -> onPiece(context, body, offset, piece));
        }
    }

    private void onPiece(ChannelHandlerContext context, AdminStream body, long offset, Bytes piece) {
        if (stream == null) {
            // The receiver has disconnected.
            return;
        }
        if (piece.length() == 0) {
            log.warn(
                    "sent only {} of {} bytes over HTTP: the snapshot was deleted in the meantime",
                    offset,
                    body.length());
            context.close();
            return;
        }
        ByteBuf bytes = Unpooled.wrappedBuffer(piece.array(), piece.offset(), piece.length());
        context.writeAndFlush(new DefaultHttpContent(bytes))
                .addListener(
                        (ChannelFuture written) -> onPieceWritten(context, written, body, offset + piece.length()));
    }

    private void onAnswered(ChannelHandlerContext context, ChannelFuture written) {
        isAnswered = true;
        if (written.isSuccess()) {
            closeIfDone(context);
        } else {
            context.close();
        }
    }

    /**
     * Closes the connection after the complete request has arrived and the answer has been sent. Closing it earlier
     * could destroy the answer on its way.
     */
    private void closeIfDone(ChannelHandlerContext context) {
        if (isAnswered && isReceived) {
            context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    private void endStream() {
        AdminStream open = stream;
        if (open != null) {
            stream = null;
            open.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        endStream();
        if (!isComputing) {
            release();
        }
        context.fireChannelInactive();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof IdleStateEvent)) {
            context.fireUserEventTriggered(event);
        } else if (!isComputing) {
            context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        connections.onFailure(address, cause);
        context.close();
    }
}
