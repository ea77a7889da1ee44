package synod.client.tls;

import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import org.jspecify.annotations.Nullable;

/**
 * The hosts for which a certificate is valid (RFC 2818). Java applies the same rules, but only to the one host that a
 * connection was dialled with.
 *
 * @param names the host names in lower case, which may contain a wildcard
 * @param addresses the IP addresses
 */
public record CertificateNames(List<String> names, List<String> addresses) {
    /** The kind of an alternative name that is a host name. */
    public static final int DNS_NAME = 2;

    /** The kind of an alternative name that is a URI. */
    public static final int URI = 6;

    private static final int IP_ADDRESS = 7;

    /** Reads the alternative names. The common name counts only if there is no other host name. */
    public static CertificateNames of(X509Certificate certificate) throws CertificateParsingException {
        List<String> names = alternatives(certificate, DNS_NAME);
        List<String> used = names.isEmpty() ? commonName(certificate) : names;
        return new CertificateNames(
                used.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList(),
                alternatives(certificate, IP_ADDRESS));
    }

    /** Returns the alternative names of one kind, in the order of the certificate. */
    public static List<String> alternatives(X509Certificate certificate, int kind) throws CertificateParsingException {
        Collection<List<?>> all = certificate.getSubjectAlternativeNames();
        return all == null
                ? List.of()
                : all.stream()
                        .filter(name -> name.get(0).equals(kind))
                        .map(name -> name.get(1).toString())
                        .toList();
    }

    /** Returns the most specific common name, if there is one. */
    public static List<String> commonName(X509Certificate certificate) throws CertificateParsingException {
        try {
            List<String> last = List.of();
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN") && part.getValue() instanceof String name) {
                    last = List.of(name);
                }
            }
            return last;
        } catch (InvalidNameException e) {
            throw new CertificateParsingException("the subject cannot be read", e);
        }
    }

    /** Returns true if the certificate is valid for a host name or an IP address. It does not ask the DNS. */
    public boolean includes(String host) {
        InetAddress address = literal(host);
        if (address != null) {
            return addresses.stream().anyMatch(own -> address.equals(literal(own)));
        }
        String wanted = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        return names.stream().anyMatch(name -> matches(name, wanted));
    }

    private static @Nullable InetAddress literal(String host) {
        try {
            // The zone of an address has a meaning only on one machine.
            return InetAddress.ofLiteral(host.replaceFirst("%[^\\]]*", ""));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** One wildcard stands for characters of the first label. A name without a further label has none. */
    private static boolean matches(String name, String host) {
        int star = name.indexOf('*');
        if (star < 0 || star > name.indexOf('.')) {
            return name.equals(host);
        }
        return host.matches(Pattern.quote(name.substring(0, star)) + "[^.]*" + Pattern.quote(name.substring(star + 1)));
    }
}
