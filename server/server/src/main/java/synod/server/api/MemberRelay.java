package synod.server.api;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.server.net.Sockets;
import synod.server.security.Tls;

/**
 * Passes a request without a body, with its login to the HTTP port of another member, and the answer back. The member must have announced
 * that port and pass a {@link MemberProof}. For a member that announces nothing, the operator must have named the port.
 */
// Ignore these futures: a failed write also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
public final class MemberRelay {
    private static final int CONNECT_MILLIS = 2_000;

    /** An event stream sends something at least every ten seconds. */
    static final int SILENT_SECONDS = 15;

    private static final int MAX_UNSENT_BYTES = 4 << 20;
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[0-9.]+|::1");
    private static final List<String> PASSED = List.of("authorization", ApiCaller.LOGIN, "last-event-id");

    private final Sockets http;
    private final HostPort own;
    private final IntFunction<@Nullable MemberAdminPort> ports;
    private final @Nullable Tls tls;

    /**
     * @param http the thread of the HTTP server
     * @param own the address on which the HTTP server listens
     * @param ports returns the HTTP port of a member, or null for any other number; called on the event loop
     * @param tls the stores for the connection; null for a connection without TLS
     */
    public MemberRelay(Sockets http, HostPort own, IntFunction<@Nullable MemberAdminPort> ports, @Nullable Tls tls) {
        this.http = http;
        this.own = own;
        this.ports = ports;
        this.tls = tls;
    }

    @Nullable
    HostPort addressOf(int member) {
        MemberAdminPort port = ports.apply(member);
        return port == null ? null : port.address();
    }

    @Nullable
    String knownUrlOf(int member) {
        MemberAdminPort port = ports.apply(member);
        // The event loop cannot resolve a name, so only the usual spellings count as loopback.
        boolean isKnown =
                port != null && port.obstacle(LOOPBACK.matcher(port.host()).matches()) == null;
        return port == null || !isKnown ? null : (tls == null ? "http://" : "https://") + port.address() + "/";
    }

    /** @param lookups resolves the name of the member */
    void pass(ApiCall call, int member, SideThread lookups, LastingAnswers lasting, int silentSeconds) {
        MemberAdminPort port = ports.apply(member);
        if (port == null || call.request().headers().containsKey(ApiCaller.FORWARDED)) {
            throw new IllegalArgumentException("server " + member
                    + " is no member, or another server has its admin port: see synod.admin.serverPorts");
        }
        HostPort address = port.address();
        lookups.run(call, () -> {
            InetSocketAddress resolved = Sockets.resolve(address);
            if (resolved.isUnresolved()) {
                throw unreachable(member, address, "this name does not exist");
            }
            String obstacle = port.obstacle(isLoopback(resolved));
            if (obstacle != null) {
                throw unreachable("cannot ask server " + member + ": " + obstacle);
            }
            List<String> passed = tls != null
                    ? PASSED
                    : passedWithoutTls(
                            Sockets.resolve(own), resolved, call.caller().role() != null);
            return () -> call.then()
                    .accept(lasting.of((request, channel) ->
                            new Link(member, port, channel).open(resolved, request, passed, silentSeconds)));
        });
    }

    /**
     * Returns the names of the headers that may go to a member in clear text. A password never leaves the machine in this way.
     *
     * @throws ApiException if the login must not be sent
     */
    static List<String> passedWithoutTls(InetSocketAddress own, InetSocketAddress member, boolean hasToken) {
        if (isLoopback(member)) {
            return PASSED;
        }
        if (isLoopback(own)) {
            // The member probably listens in the same way. Then any user of its machine can open the port that others
            // reach.
            throw needsTls("this admin port listens only on loopback, so no login leaves the machine without TLS");
        }
        if (!hasToken) {
            throw needsTls("a password does not go to another member without TLS, unlike a token");
        }
        return PASSED.stream().filter(name -> !name.equals(ApiCaller.LOGIN)).toList();
    }

    private static boolean isLoopback(InetSocketAddress address) {
        return !address.isUnresolved() && address.getAddress().isLoopbackAddress();
    }

    private static ApiException needsTls(String reason) {
        return new ApiException(
                ApiException.FORBIDDEN, "needs_tls", reason + ": ask that member directly, or set admin.forceHttps");
    }

    private static ApiException unreachable(int member, HostPort address, String reason) {
        return unreachable("no answer from server " + member + " at " + address + " (" + reason
                + "). If its admin port is mapped to another one, set synod.admin.serverPorts");
    }

    private static ApiException unreachable(String message) {
        return new ApiException(HttpResponseStatus.BAD_GATEWAY.code(), "unreachable", message);
    }

    /** The connection to the member for one request. */
    private final class Link extends ChannelInboundHandlerAdapter {
        private final int member;
        private final HostPort address;
        private final @Nullable Bytes key;
        private final Channel caller;
        private boolean isAnswered;
        private boolean isEnded;

        Link(int member, MemberAdminPort port, Channel caller) {
            this.member = member;
            this.address = port.address();
            this.key = port.key();
            this.caller = caller;
        }

        void open(InetSocketAddress resolved, HttpRequest original, List<String> passed, int silentSeconds) {
            HttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, original.method(), original.uri());
            passed.forEach(
                    name -> request.headers().set(name, original.headers().getAll(name)));
            request.headers().set(HttpHeaderNames.HOST, address.toString()).set(ApiCaller.FORWARDED, "1");
            ChannelFuture connected = new Bootstrap()
                    .group(http.loop())
                    .channel(http.stream())
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                    .handler(new ChannelInitializer<SocketChannel>() {
                        @Override
                        protected void initChannel(SocketChannel channel) {
                            if (tls != null) {
                                channel.pipeline().addLast(tls.dial(channel.alloc(), address.host(), address.port()));
                            }
                            channel.pipeline()
                                    .addLast(new ReadTimeoutHandler(silentSeconds), new HttpClientCodec(), Link.this);
                        }
                    })
                    .connect(resolved);
            caller.closeFuture().addListener(closed -> connected.channel().close());
            connected.addListener(result -> {
                Channel channel = connected.channel();
                if (!result.isSuccess()) {
                    // Leave out the name of the system call.
                    end(Tls.reason(result.cause()).replaceFirst(".* failed with error\\(-?\\d+\\): ", ""));
                } else if (key == null) {
                    channel.writeAndFlush(request);
                } else {
                    HttpRequest challenge = MemberProof.challenge(address);
                    channel.pipeline()
                            .addBefore(
                                    channel.pipeline().context(this).name(), null, new Gate(challenge, key, request));
                    channel.writeAndFlush(challenge);
                }
            });
        }

        /** Holds the request back until the challenge has its proof. */
        private final class Gate extends SimpleChannelInboundHandler<Object> {
            private final HttpRequest challenge;
            private final Bytes expected;
            private final HttpRequest request;
            private boolean isProved;

            Gate(HttpRequest challenge, Bytes expected, HttpRequest request) {
                this.challenge = challenge;
                this.expected = expected;
                this.request = request;
            }

            @Override
            protected void channelRead0(ChannelHandlerContext context, Object message) {
                if (message instanceof HttpResponse answer) {
                    isProved = !isEnded && MemberProof.isProved(challenge, answer, expected);
                }
                if (!isProved) {
                    end("the process there has not proved that it is this member");
                    context.close();
                } else if (message instanceof LastHttpContent) {
                    context.pipeline().remove(this);
                    context.channel().writeAndFlush(request);
                }
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            boolean isBroken = !(message instanceof HttpObject part)
                    || part.decoderResult().isFailure();
            if (isBroken || caller.bytesBeforeWritable() > MAX_UNSENT_BYTES) {
                ReferenceCountUtil.release(message);
                context.close();
            } else if (message instanceof HttpResponse response && !isUsable(response)) {
                end(
                        response.status().code() == HttpResponseStatus.UNAUTHORIZED.code()
                                ? "it does not know your token: use one from synod token issue or synod login"
                                : "it has an older release, or is not Synod");
                context.close();
            } else if (isEnded) {
                ReferenceCountUtil.release(message);
            } else {
                isAnswered = true;
                caller.writeAndFlush(message);
            }
        }

        /** Only data may pass, because a browser trusts everything from this address. A 401 would end the login here. */
        private boolean isUsable(HttpResponse response) {
            String type = response.headers().get(HttpHeaderNames.CONTENT_TYPE, "");
            return response.status().code() != HttpResponseStatus.UNAUTHORIZED.code()
                    && (type.equals("application/json") || type.startsWith("text/event-stream"));
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            end("it has closed the connection");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            end(cause instanceof ReadTimeoutException ? "it is silent" : Tls.reason(cause));
            context.close();
        }

        private void end(String reason) {
            if (isEnded) {
                return;
            }
            isEnded = true;
            if (isAnswered) {
                caller.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
                return;
            }
            LastingAnswers.refuse(caller, unreachable(member, address, reason));
        }
    }
}
