package synod.server.security;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import javax.naming.ldap.Rdn;
import org.jspecify.annotations.Nullable;
import synod.client.tls.CertificateNames;
import synod.service.zookeeper.access.UriName;
import synod.tree.Paths;

/**
 * The name in a client's certificate that becomes its identity in the scheme x509. A client has only one. With all of its names,
 * an ACL with {@code auth} would also admit each client that shares one of them, such as {@code localhost}.
 */
public enum CertificateIdentity {
    /** The whole subject in the form of RFC 2253, as in ZooKeeper. */
    SUBJECT,
    /** The common name, as {@code CN=name}. */
    CN,
    /** The first DNS name in lower case, as {@code CN=name}. */
    DNS,
    /** The first URI that an ACL can name, such as an id of SPIFFE. */
    URI;

    /** Returns the identity; null if the certificate has no such name. */
    public @Nullable String of(X509Certificate certificate) throws CertificateParsingException {
        List<String> names = switch (this) {
            case SUBJECT -> List.of(certificate.getSubjectX500Principal().getName());
            case CN ->
                CertificateNames.commonName(certificate).stream()
                        .map(CertificateIdentity::asSubject)
                        .toList();
            case DNS ->
                CertificateNames.alternatives(certificate, CertificateNames.DNS_NAME).stream()
                        .map(name -> asSubject(name.toLowerCase(Locale.ROOT)))
                        .toList();
            case URI ->
                CertificateNames.alternatives(certificate, CertificateNames.URI).stream()
                        .filter(name -> UriName.isValid(Paths.of(name)))
                        .toList();
        };
        return names.isEmpty() ? null : names.get(0);
    }

    /** In this form, every release of ZooKeeper and Synod accepts a name in an ACL. */
    private static String asSubject(String name) {
        return "CN=" + Rdn.escapeValue(name);
    }
}
