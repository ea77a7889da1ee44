package synod.server.security;

import org.jspecify.annotations.Nullable;

/**
 * TLS for the connections between servers.
 *
 * @param tls the certificates and the rules to check them
 * @param isDialled true if this server uses TLS when it dials another server
 * @param acceptsPlain true if this server also accepts connections without TLS, so that TLS can be enabled without an interruption
 * @param certificates the check of the hosts of connecting servers; null for none
 */
public record PeerTls(
        Tls tls,
        boolean isDialled,
        boolean acceptsPlain,
        @Nullable PeerCertificates certificates) {
    /** @throws IllegalArgumentException if TLS is used in neither direction */
    public PeerTls {
        if (!isDialled && !acceptsPlain) {
            throw new IllegalArgumentException("TLS between servers needs sslQuorum or portUnification");
        }
    }
}
