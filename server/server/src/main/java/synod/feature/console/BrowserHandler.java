package synod.feature.console;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.feature.console.BrowserLogins.Credentials;
import synod.kernel.Bytes;
import synod.server.http.CrossSite;
import synod.server.json.Json;

/**
 * Handler for the parts of a connection that concern browsers. It sends the files of the console, begins and ends logins, and
 * turns the cookie of a login into the header {@code Authorization}. All other work is left to {@link synod.server.http.HttpRequestHandler}, so a
 * browser passes the same checks as any other caller.
 */
// Ignore these futures: a failed write also closes the connection.
@SuppressWarnings("FutureReturnValueIgnored")
final class BrowserHandler extends ChannelDuplexHandler {
    static final String KEY_HEADER = "x-synod-key";

    /** The console sends its credentials in this header, because a proxy may need {@code Authorization} for its own login. */
    private static final String CREDENTIALS_HEADER = "synod-authorization";

    private static final Logger log = LoggerFactory.getLogger("admin");
    private static final String LOGIN = "/api/v1/login";
    private static final String LOGOUT = "/api/v1/logout";

    /** The route that checks the credentials of a login. */
    private static final String CALLER = "/api/v1/now?series=false";

    private static final String LINK = "Link ";
    private static final String BEARER = "Bearer ";

    private static final String NEEDS_TLS =
            "a password needs HTTPS, except from the machine of the server: use only a token, or set admin.forceHttps";

    private final ConsoleFiles files;
    private final Set<String> readingPaths;
    private final BrowserLogins logins;
    private final LoginLinks links;
    private final Executor background;
    private final BiConsumer<String, Runnable> share;

    /** True if this handler has taken the request. It then drops the rest of the input. */
    private boolean isTaken;

    /** Receives the successful answer to a login; null if there is no login on this connection. */
    private @Nullable Consumer<HttpHeaders> onAccepted;

    /** @param readingPaths the routes outside the API that the pages read with GET */
    BrowserHandler(
            ConsoleFiles files,
            Set<String> readingPaths,
            BrowserLogins logins,
            LoginLinks links,
            Executor background,
            BiConsumer<String, Runnable> share) {
        this.files = files;
        this.readingPaths = readingPaths;
        this.logins = logins;
        this.links = links;
        this.background = background;
        this.share = share;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!isTaken && message instanceof HttpRequest request) {
            isTaken = request.decoderResult().isSuccess() && take(context, request);
            if (!isTaken) {
                // A connection has only one request, and mirrors continue with another protocol.
                context.fireChannelRead(message);
                context.pipeline().remove(this);
                return;
            }
        }
        ReferenceCountUtil.release(message);
    }

    /** Returns true if this handler answers the request. Otherwise it adds the credentials of the cookie. */
    private boolean take(ChannelHandlerContext context, HttpRequest request) {
        HttpHeaders headers = request.headers();
        String path = request.uri().split("\\?", 2)[0];
        boolean isRead =
                request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
        // The files hold no data, so a link on another site may lead to them.
        StaticFile file = isRead ? files.find(path) : null;
        if (file != null) {
            send(context, answer(file, headers));
            return true;
        }
        if (headers.contains(CrossSite.CONSOLE_HEADER)) {
            // The browser adds the login of a proxy to each request.
            headers.remove(HttpHeaderNames.AUTHORIZATION);
        }
        BrowserLogins.Secrets secrets = secrets(headers);
        boolean isLogin = path.equals(LOGIN) || path.equals(LOGOUT);
        if (isLogin && !request.method().equals(HttpMethod.POST)) {
            send(context, json(HttpResponseStatus.METHOD_NOT_ALLOWED, path + " needs the method POST"));
        } else if ((isLogin || (secrets != null && !isRead))
                && (!headers.contains(HttpHeaderNames.ORIGIN) || CrossSite.isForeign(headers))) {
            String reason = CrossSite.reason(headers, "only the console of this server may send this request");
            send(context, json(HttpResponseStatus.FORBIDDEN, reason));
        } else if (path.equals(LOGIN)) {
            logIn(context, headers, secrets);
        } else if (path.equals(LOGOUT)) {
            logOut(context, headers, secrets);
        } else {
            // Commands also change things with GET. A page that was led to read such an address must have no rights.
            boolean isExpected = !isRead || path.startsWith("/api/v1/") || readingPaths.contains(path);
            Credentials credentials =
                    secrets == null || !isExpected ? null : logins.use(secrets, context.channel(), System.nanoTime());
            if (credentials != null) {
                credentials.addTo(headers);
            }
            return false;
        }
        return true;
    }

    private void logIn(ChannelHandlerContext context, HttpHeaders headers, BrowserLogins.@Nullable Secrets former) {
        String given = headers.get(CREDENTIALS_HEADER, headers.get(HttpHeaderNames.AUTHORIZATION, ""));
        String identity = headers.get(Credentials.IDENTITY_HEADER);
        boolean hasPassword = identity != null || !(given.startsWith(BEARER) || given.startsWith(LINK));
        Consumer<String> check = authorization -> {
            Credentials credentials = new Credentials(authorization, identity);
            onAccepted = answer -> {
                long now = System.nanoTime();
                if (former != null) {
                    logins.end(former, now);
                }
                BrowserLogins.Secrets secrets =
                        logins.begin(credentials, sender(context).getHostAddress(), now);
                answer.set(KEY_HEADER, secrets.key());
                answer.set(
                        HttpHeaderNames.SET_COOKIE,
                        cookie(context, headers, secrets.cookie(), BrowserLogins.LIFETIME_SECONDS));
            };
            HttpRequest question = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, CALLER);
            credentials.addTo(question.headers());
            context.fireChannelRead(question);
        };
        if (given.isEmpty()) {
            send(context, json(HttpResponseStatus.UNAUTHORIZED, "the header Authorization is missing"));
        } else if (hasPassword && !hasTls(context) && !sender(context).isLoopbackAddress()) {
            send(context, json(HttpResponseStatus.FORBIDDEN, NEEDS_TLS));
        } else if (given.startsWith(LINK)) {
            background.execute(() -> {
                String authorization = BEARER + redeem(given.substring(LINK.length()));
                share.accept(authorization, () -> context.executor().execute(() -> check.accept(authorization)));
            });
        } else {
            check.accept(given);
        }
    }

    /** Returns the token of a link. A bad link gives a wrong token, which is refused and audited like any other. */
    private String redeem(String code) {
        String token = null;
        try {
            token = links.redeem(code, Instant.now());
        } catch (IOException e) {
            log.warn("cannot use a link of synod login ({}). Run it as the user of the server", e.toString());
        }
        return token == null ? "unknown-link" : token;
    }

    private void logOut(ChannelHandlerContext context, HttpHeaders headers, BrowserLogins.@Nullable Secrets secrets) {
        if (secrets != null) {
            logins.end(secrets, System.nanoTime());
        }
        FullHttpResponse answer = json(HttpResponseStatus.OK, null);
        answer.headers().set(HttpHeaderNames.SET_COOKIE, cookie(context, headers, "", 0));
        send(context, answer);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (onAccepted != null
                && message instanceof HttpResponse answer
                && answer.status().equals(HttpResponseStatus.OK)) {
            onAccepted.accept(answer.headers());
        }
        context.write(message, promise);
    }

    private static BrowserLogins.@Nullable Secrets secrets(HttpHeaders headers) {
        String cookies = headers.get(HttpHeaderNames.COOKIE);
        String key = headers.get(KEY_HEADER);
        if (cookies == null || key == null) {
            return null;
        }
        return ServerCookieDecoder.STRICT.decodeAll(cookies).stream()
                .filter(cookie -> cookie.name().equals(cookieName(headers)))
                .map(cookie -> new BrowserLogins.Secrets(cookie.value(), key))
                .findFirst()
                .orElse(null);
    }

    /** Browsers share cookies between the ports of a host, so the name contains the port that the browser uses. */
    private static String cookieName(HttpHeaders headers) {
        String host = headers.get(CrossSite.CONSOLE_HEADER, headers.get(HttpHeaderNames.HOST, ""));
        String port = host.substring(host.lastIndexOf(':') + 1);
        return port.matches("[0-9]{1,5}") ? "synod-" + port : "synod";
    }

    private static String cookie(ChannelHandlerContext context, HttpHeaders headers, String value, long seconds) {
        boolean isSecure =
                hasTls(context) || headers.get(HttpHeaderNames.ORIGIN, "").startsWith("https:");
        return cookieName(headers) + "=" + value + "; Max-Age=" + seconds + "; Path=/; HttpOnly; SameSite=Strict"
                + (isSecure ? "; Secure" : "");
    }

    private static boolean hasTls(ChannelHandlerContext context) {
        return context.pipeline().get(SslHandler.class) != null;
    }

    private static InetAddress sender(ChannelHandlerContext context) {
        return ((InetSocketAddress) context.channel().remoteAddress()).getAddress();
    }

    private static FullHttpResponse answer(StaticFile file, HttpHeaders request) {
        boolean isKnown = file.tag().equals(request.get(HttpHeaderNames.IF_NONE_MATCH));
        boolean isPacked = request.containsValue(HttpHeaderNames.ACCEPT_ENCODING, "gzip", true);
        Bytes body = isPacked ? file.gzip() : file.plain();
        FullHttpResponse answer = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                isKnown ? HttpResponseStatus.NOT_MODIFIED : HttpResponseStatus.OK,
                Unpooled.wrappedBuffer(body.array(), body.offset(), isKnown ? 0 : body.length()));
        answer.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, file.type())
                .set(HttpHeaderNames.CONTENT_LENGTH, body.length())
                .set(HttpHeaderNames.ETAG, file.tag())
                .set(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT_ENCODING)
                .set(HttpHeaderNames.CACHE_CONTROL, file.isImmutable() ? "max-age=31536000, immutable" : "no-cache")
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, file.policy())
                .set("referrer-policy", "no-referrer");
        if (isPacked) {
            answer.headers().set(HttpHeaderNames.CONTENT_ENCODING, "gzip");
        }
        return answer;
    }

    private static FullHttpResponse json(HttpResponseStatus status, @Nullable String error) {
        byte[] body =
                Json.compact(error == null ? Map.of() : Map.of("error", error)).getBytes(StandardCharsets.UTF_8);
        FullHttpResponse answer =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
        answer.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, "application/json")
                .set(HttpHeaderNames.CONTENT_LENGTH, body.length)
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store");
        return answer;
    }

    private static void send(ChannelHandlerContext context, FullHttpResponse answer) {
        answer.headers().set("x-content-type-options", "nosniff").set(HttpHeaderNames.CONNECTION, "close");
        context.writeAndFlush(answer).addListener(ChannelFutureListener.CLOSE);
    }
}
