package synod.server.peers;

import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import synod.server.security.PeerLogins;
import synod.server.security.PeerTls;
import synod.server.security.ServerHosts;

/**
 * Protection of all connections between servers.
 *
 * @param tls null for connections without TLS
 * @param logins null for connections without SASL
 * @param hosts the hosts with which certificates and principals are compared
 * @param accepting checks the logins of other servers
 * @param dialling runs the logins of this server. They can wait for a KDC, and must not delay those of others
 */
public record PeerSecurity(
        @Nullable PeerTls tls, @Nullable PeerLogins logins, ServerHosts hosts, Executor accepting, Executor dialling) {
    /** Returns the settings for connections without protection. */
    public static PeerSecurity none() {
        return new PeerSecurity(null, null, new ServerHosts(List.of()), Runnable::run, Runnable::run);
    }
}
