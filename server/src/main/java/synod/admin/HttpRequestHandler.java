package synod.admin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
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
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Bytes;
import synod.security.Tls;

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
    private static final int PIECE_BYTES = 256 * 1024;

    /** The codec removes the body from the answer to HEAD. */
    private static final Set<HttpMethod> METHODS = Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.POST);

    private static final Set<HttpMethod> WRITING_METHODS = Set.of(HttpMethod.PUT, HttpMethod.DELETE);

    private final Routes routes;
    private final int maxBodyBytes;
    private final int maxSeconds;
    private final BooleanSupplier mayLast;
    private boolean hasRequest;
    private boolean isReceived;
    private boolean isAnswered;

    /** True while the server computes the answer. */
    private boolean isComputing;

    private @Nullable AdminStream stream;

    /** The request that waits for the rest of its body; null if there is none. */
    private @Nullable HttpRequest incomplete;

    private ByteArrayOutputStream received = new ByteArrayOutputStream(0);

    /** The share of this request in the {@link BodyBudget}. A route keeps the body until it answers, also without a connection. */
    private int heldBytes;

    /**
     * @param maxBodyBytes the maximum length of a request's body
     * @param maxSeconds the maximum time of a connection, without the time to compute the answer or to send a long one
     * @param mayLast counts the connection as a lasting one; returns false if there are too many
     */
    HttpRequestHandler(Routes routes, int maxBodyBytes, int maxSeconds, BooleanSupplier mayLast) {
        this.mayLast = mayLast;
        this.routes = routes;
        this.maxBodyBytes = maxBodyBytes;
        this.maxSeconds = maxSeconds;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        limitTime(context);
        context.fireChannelActive();
    }

    private void limitTime(ChannelHandlerContext context) {
        context.executor()
                .schedule(
                        () -> {
                            if (context.isRemoved()) {
                                // A route that has failed without an answer must not keep its share for ever.
                                releaseBody();
                                return;
                            }
                            if (stream == null && !isComputing) {
                                context.close();
                            } else if (context.channel().isActive()) {
                                limitTime(context);
                            }
                        },
                        maxSeconds,
                        TimeUnit.SECONDS);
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
            refuse(context, HttpResponseStatus.BAD_REQUEST);
        } else if (method.equals(HttpMethod.TRACE)) {
            refuse(context, HttpResponseStatus.FORBIDDEN);
        } else if (!METHODS.contains(method)
                && !(WRITING_METHODS.contains(method) && routes.bodyBytes(request.uri()) > 0)) {
            refuse(context, HttpResponseStatus.METHOD_NOT_ALLOWED);
        } else if (CrossSite.isForeign(request.headers())) {
            isReceived = true;
            answer(
                    context,
                    Routes.Page.of(
                            HttpResponseStatus.FORBIDDEN,
                            "text/plain; charset=utf-8",
                            "a page of another site made this request: enter the address in the browser instead\n"));
        } else if (routes.bodyBytes(request.uri()) > 0) {
            incomplete = request;
        } else if (HttpUtil.getContentLength(request, 0L) > maxBodyBytes && !routes.isUpload(request.uri())) {
            refuse(context, HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE);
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
            refuse(context, HttpResponseStatus.BAD_REQUEST);
        } else if (bytes.readableBytes() > max - received.size()) {
            String error = "the body is longer than " + max + " bytes, see jute.maxbuffer";
            refuseBody(context, HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, "too_large", error);
        } else if (!routes.bodies().take(bytes.readableBytes())) {
            String error = "this server holds too many bodies of requests: try again in a moment";
            refuseBody(context, HttpResponseStatus.TOO_MANY_REQUESTS, "busy", error);
        } else {
            heldBytes += bytes.readableBytes();
            received.writeBytes(ByteBufUtil.getBytes(bytes));
            if (content instanceof LastHttpContent) {
                incomplete = null;
                Bytes body = Bytes.wrap(received.toByteArray());
                received = new ByteArrayOutputStream(0);
                route(context, request, body);
            }
        }
    }

    /** The connection stays open until the rest has arrived, so that the sender can read the answer. */
    private void refuseBody(ChannelHandlerContext context, HttpResponseStatus status, String code, String error) {
        answer(context, Routes.Page.of(status, "application/json", Json.line(Map.of("code", code, "error", error))));
    }

    private void releaseBody() {
        incomplete = null;
        // The timer of the connection keeps this handler in memory after the end.
        received = new ByteArrayOutputStream(0);
        routes.bodies().giveBack(heldBytes);
        heldBytes = 0;
    }

    private void route(ChannelHandlerContext context, HttpRequest request, Bytes body) {
        isComputing = true;
        routes.answer(request, body, address(context), context.executor(), page -> {
            AdminConnection owner = page.connection();
            if (owner == null) {
                answer(context, page);
            } else if (context.channel().isActive()) {
                giveAway(context, request, owner);
            }
        });
    }

    private void giveAway(ChannelHandlerContext context, HttpRequest request, AdminConnection owner) {
        if (mayLast.getAsBoolean()) {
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

    private static String address(ChannelHandlerContext context) {
        SocketAddress remote = context.channel().remoteAddress();
        return remote instanceof InetSocketAddress internet
                ? internet.getAddress().getHostAddress()
                : "";
    }

    private void refuse(ChannelHandlerContext context, HttpResponseStatus status) {
        // Ignore the rest of the input.
        isReceived = true;
        answer(context, Routes.Page.of(status, "text/plain; charset=utf-8", status.reasonPhrase() + "\n"));
    }

    private void answer(ChannelHandlerContext context, Routes.Page page) {
        isComputing = false;
        releaseBody();
        AdminStream body = page.stream();
        if (body == null) {
            // Without the exact length, Netty reserves three bytes for each character.
            int length = ByteBufUtil.utf8Bytes(page.text());
            ByteBuf text = context.alloc().buffer(length);
            ByteBufUtil.reserveAndWriteUtf8(text, page.text(), length);
            DefaultFullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, page.status(), text);
            describe(response, page, text.readableBytes());
            context.writeAndFlush(response).addListener((ChannelFuture written) -> onAnswered(context, written));
        } else if (context.channel().isActive()) {
            stream = body;
            HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, page.status());
            describe(response, page, body.length());
            context.writeAndFlush(response)
                    .addListener((ChannelFuture written) -> onPieceWritten(context, written, body, 0));
        } else {
            body.close();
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
        if (incomplete != null) {
            releaseBody();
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
        if (Tls.isTlsFailure(cause)) {
            log.info("TLS handshake at the HTTP port failed: {}", Tls.reason(cause));
        } else {
            log.warn("closed an HTTP connection after an unexpected error", cause);
        }
        context.close();
    }
}
