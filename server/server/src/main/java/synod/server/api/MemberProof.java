package synod.server.api;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import synod.kernel.Bytes;
import synod.kernel.HostPort;

/**
 * Proves that an HTTP connection leads to the process of a member, before it carries credentials. The number of a port is not enough: a
 * container can map it to another one, and any program can take it when the member has stopped.
 *
 * <p>The first request has a random challenge, and its answer has the HMAC under the key that the member has announced on the peer link.
 * The connection then stays open for one ordinary request. This handler is the side that answers.
 */
// Ignore this future: a failed write also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
public final class MemberProof extends ChannelInboundHandlerAdapter {
    private static final String CHALLENGE = "synod-challenge";
    private static final String PROOF = "synod-proof";
    private static final String ALGORITHM = "HmacSHA256";

    private final Bytes key;
    private boolean isChallenged;

    /** @param key the key that this server announces */
    public MemberProof(Bytes key) {
        this.key = key;
    }

    /** Returns a request with a new challenge. It is harmless for any other program. */
    static HttpRequest challenge(HostPort address) {
        HttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.OPTIONS, "/");
        request.headers()
                .set(HttpHeaderNames.HOST, address.toString())
                .set(CHALLENGE, UUID.randomUUID().toString());
        return request;
    }

    /** Returns true if the answer to a challenge comes from the owner of a key. */
    static boolean isProved(HttpRequest challenge, HttpResponse answer, Bytes key) {
        return MessageDigest.isEqual(
                proof(challenge, key).getBytes(StandardCharsets.UTF_8),
                answer.headers().get(PROOF, "").getBytes(StandardCharsets.UTF_8));
    }

    private static String proof(HttpRequest challenge, Bytes key) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key.toArray(), ALGORITHM));
            return HexFormat.of()
                    .formatHex(mac.doFinal(challenge.headers().get(CHALLENGE).getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!isChallenged && message instanceof HttpRequest request && isChallenge(request)) {
            isChallenged = true;
            HttpResponse answer = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.NO_CONTENT);
            answer.headers().set(PROOF, proof(request, key));
            context.writeAndFlush(answer);
        }
        if (!isChallenged || message instanceof LastHttpContent) {
            context.pipeline().remove(this);
        }
        if (isChallenged) {
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
        }
    }

    private static boolean isChallenge(HttpRequest request) {
        return request.decoderResult().isSuccess()
                && request.method().equals(HttpMethod.OPTIONS)
                && request.headers().contains(CHALLENGE);
    }
}
