package synod.server.peers;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.server.process.RateLimitedLog;
import synod.server.security.PeerCertificates;
import synod.server.security.PeerLogins;
import synod.server.security.PeerTls;
import synod.server.security.Tls;
import synod.server.security.TlsOrPlain;

/**
 * Adds TLS and SASL to the connections of one port between servers. The handler that the caller adds afterwards becomes active
 * only when the handshake and the login are complete. For the event loop only.
 */
public final class PeerGuard {
    /** The ports between servers. */
    enum Port {
        /** The port of Multi-Paxos. Its handler asks {@link #objectionToHost}, so a new server can join. */
        PEER,
        QUORUM,
        /** Here a hello precedes the login. */
        ELECTION
    }

    /** The Kerberos principal of a connection, if it contains the host of no server line. */
    static final AttributeKey<String> OTHER_HOST = AttributeKey.valueOf("synod.peer.principal");

    /** The maximum number of accepted connections that have not logged in yet. */
    static final int MAX_WAITING = 64;

    private static final Logger log = LoggerFactory.getLogger("peers");
    private static final long LOG_INTERVAL_NANOS = 10_000_000_000L;
    private static final int MAX_REASON_CHARS = 400;

    private final PeerSecurity security;
    private final Supplier<List<String>> members;
    private final Set<LoginGate> waiting = new LinkedHashSet<>();
    private final RateLimitedLog lineLimit = new RateLimitedLog(LOG_INTERVAL_NANOS);

    /** @param members supplies the hosts of the current members */
    public PeerGuard(PeerSecurity security, Supplier<List<String>> members) {
        this.security = security;
        this.members = members;
    }

    /** Protects an accepted connection. */
    void accept(SocketChannel channel, Port port) {
        PeerTls tls = security.tls();
        PeerLogins logins = security.logins();
        if (tls != null || logins != null) {
            security.hosts().setMembers(members.get());
        }
        if (tls != null) {
            Supplier<SslHandler> handler = () -> tls.tls().accept(channel.alloc(), channel.remoteAddress());
            channel.pipeline().addLast(new DeferredClose());
            channel.pipeline().addLast(tls.acceptsPlain() ? new TlsOrPlain(handler) : handler.get());
            channel.pipeline()
                    .addLast(new HandshakeGate(false, tls.tls().settings().handshakeMillis()));
        }
        if (logins != null) {
            if (waiting.size() >= MAX_WAITING) {
                // Close the oldest. Otherwise idle connections would keep the servers out.
                waiting.iterator().next().fail(MAX_WAITING + " newer connections wait for their login");
            }
            LoginGate gate = new AcceptedLogin(this, channel, logins, security.accepting(), port);
            waiting.add(gate);
            channel.pipeline().addLast(gate);
        }
    }

    /**
     * Protects a connection that this server opens.
     *
     * @param greeting the bytes that precede the login
     */
    void dial(SocketChannel channel, HostPort address, Bytes greeting) {
        PeerTls tls = security.tls();
        PeerLogins logins = security.logins();
        if (tls != null && tls.isDialled()) {
            channel.pipeline().addLast(tls.tls().dial(channel.alloc(), address.host(), address.port()));
            channel.pipeline()
                    .addLast(new HandshakeGate(true, tls.tls().settings().handshakeMillis()));
        }
        if (greeting.length() > 0) {
            channel.pipeline().addLast(new Greeting(greeting));
        }
        if (logins != null && logins.settings().logsIn()) {
            channel.pipeline()
                    .addLast(new DialledLogin(this, channel, logins.dial(address.host()), security.dialling()));
        }
    }

    /** Returns a reason if the certificate or principal of an accepted connection names the host of no server line. */
    @Nullable
    String objectionToHost(Channel channel) {
        String principal = channel.attr(OTHER_HOST).get();
        if (principal != null) {
            return PeerLogins.refusalOf(principal) + ". If it is a new server, run synod member add";
        }
        PeerTls tls = security.tls();
        PeerCertificates certificates = tls == null ? null : tls.certificates();
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (certificates == null
                || handler == null
                || !certificates.isStranger(handler.engine().getSession())) {
            return null;
        }
        return "its certificate names the host of no server line. If it is a new server, run synod member add. "
                + PeerCertificates.REMEDY;
    }

    /** Logs the failure of a connection if TLS has caused it. It is normal that a peer disconnects. */
    void onFailure(Channel channel, Throwable cause) {
        log.debug("connection to {} failed", channel.remoteAddress(), cause);
        if (Tls.isTlsFailure(cause)) {
            warn("TLS handshake with the server at " + remoteHost(channel) + " failed", Tls.reason(cause));
        }
    }

    /** Returns the address of the other side without its port, which differs for each connection. */
    static String remoteHost(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress()
                : "an unknown address";
    }

    void onEnded(LoginGate gate) {
        waiting.remove(gate);
    }

    /** Logs one line for each event and interval. */
    void warn(String event, String reason) {
        // The reason can contain text of the other side.
        String shown =
                reason.substring(0, Math.min(MAX_REASON_CHARS, reason.length())).replaceAll("\\p{Cntrl}", "?");
        if (lineLimit.allows(event, System.nanoTime()) >= 0) {
            log.warn("{}: {}", event, shown);
        }
    }

    /** Sends the first bytes of a connection. */
    private static final class Greeting extends ChannelInboundHandlerAdapter {
        private final Bytes bytes;

        Greeting(Bytes bytes) {
            this.bytes = bytes;
        }

        // Ignore the future: a failed write also closes the channel.
        @SuppressWarnings("FutureReturnValueIgnored")
        @Override
        public void channelActive(ChannelHandlerContext context) {
            context.writeAndFlush(Unpooled.wrappedBuffer(bytes.toArray()));
            context.fireChannelActive();
        }
    }
}
