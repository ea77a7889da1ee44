package synod.runtime;

import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.members.ServerLine;
import synod.security.PeerTls;
import synod.security.TlsOrPlain;

/**
 * Settings of the connections between the servers of a ZooKeeper ensemble.
 *
 * @param own the addresses of this server
 * @param listensOnAll true if this server listens on every address of the machine
 * @param maxQueuedBytes the maximum number of bytes that wait for one server; above it, the connection is closed
 * @param unansweredMillis a connection that gets no answer for this time is closed; a learner then connects again
 * @param tls the TLS settings; null for connections without TLS
 */
public record ZabLinkSettings(
        ServerLine own,
        boolean listensOnAll,
        long maxQueuedBytes,
        int unansweredMillis,
        @Nullable PeerTls tls) {

    /** Adds TLS to an accepted connection, if it is configured. */
    void secureAccepted(SocketChannel channel) {
        PeerTls settings = tls;
        if (settings != null) {
            Supplier<SslHandler> handler = () -> settings.tls().accept(channel.alloc(), channel.remoteAddress());
            channel.pipeline().addLast(settings.acceptsPlain() ? new TlsOrPlain(handler) : handler.get());
        }
    }

    /** Adds TLS to a connection that this server opens, if it is configured. */
    void secureDialled(SocketChannel channel, HostPort address) {
        if (tls != null && tls.isDialled()) {
            channel.pipeline().addLast(tls.tls().dial(channel.alloc(), address.host(), address.port()));
        }
    }

    /** Returns the address on which this server listens, for one of its configured addresses. */
    HostPort listen(HostPort configured) {
        return listensOnAll ? new HostPort("", configured.port()) : configured;
    }
}
