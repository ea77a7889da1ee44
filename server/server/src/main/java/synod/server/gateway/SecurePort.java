package synod.server.gateway;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.server.security.Tls;
import synod.tree.Identity;

/**
 * Settings for clients with TLS.
 *
 * @param tls the certificates and the rules to check them
 * @param address the address for TLS only; null for none
 * @param isUnified true if the other port accepts connections with and without TLS
 * @param superUser the subject of the certificate that has all rights; null for none
 */
public record SecurePort(
        Tls tls,
        @Nullable HostPort address,
        boolean isUnified,
        @Nullable String superUser) {
    private static final String SCHEME = "x509";

    /** Returns the identities of a client with this certificate subject. */
    public List<Identity> identities(String subject) {
        Identity named = Identity.of(SCHEME, subject);
        return subject.equals(superUser) ? List.of(named, Identity.of("super", "")) : List.of(named);
    }
}
