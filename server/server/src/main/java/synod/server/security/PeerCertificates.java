package synod.server.security;

import java.net.InetAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import synod.client.tls.CertificateNames;

/**
 * Check of the host in the certificate of a connecting server. A trusted issuer alone is not enough, because it usually
 * issues the certificates of clients too.
 *
 * <p>The handshake succeeds if the certificate names the host that connects, as in ZooKeeper, or the host of a server line.
 * The second case needs no DNS, and works behind address translation.
 */
public final class PeerCertificates {
    /** The end of each refusal. */
    public static final String REMEDY = "Give each server a certificate for the host of its server line. With"
            + " ssl.quorum.clientHostnameVerification=false, every trusted certificate passes";

    /** Each name costs a lookup. */
    private static final int MAX_NAMES = 16;

    /**
     * Settings of the check.
     *
     * @param needsAddress true if the certificate of a server line must name the host that connects too
     * @param asksDns true if the DNS may tell which names the connecting address has
     */
    public record Rule(boolean needsAddress, boolean asksDns) {}

    private final Rule rule;
    private final ServerHosts hosts;

    public PeerCertificates(Rule rule, ServerHosts hosts) {
        this.rule = rule;
        this.hosts = hosts;
    }

    /** Returns true if the other side has shown a certificate that names the host of no server line. Does not block. */
    public boolean isStranger(SSLSession session) {
        try {
            return !namesServer(CertificateNames.of((X509Certificate) session.getPeerCertificates()[0]));
        } catch (SSLPeerUnverifiedException e) {
            // There is no certificate. The handshake allows that only if ssl.quorum.clientAuth does.
            return false;
        } catch (CertificateParsingException e) {
            return true;
        }
    }

    /** Returns a trust manager that adds this check to those of another one. */
    public X509ExtendedTrustManager after(X509ExtendedTrustManager issuers) {
        return new HostCheck(issuers);
    }

    private boolean namesServer(CertificateNames names) {
        return hosts.all().stream().anyMatch(names::includes);
    }

    private void check(X509Certificate certificate, String address) throws CertificateException {
        CertificateNames names = CertificateNames.of(certificate);
        if ((!rule.needsAddress && namesServer(names))
                || names.includes(address)
                || (rule.asksDns && hasNameOf(names, address))) {
            return;
        }
        throw new CertificateException("the certificate " + certificate.getSubjectX500Principal() + " names "
                + (rule.needsAddress ? "another host than " : "neither the host of a server line nor ") + address + ". "
                + REMEDY);
    }

    private static boolean hasNameOf(CertificateNames names, String address) {
        List<InetAddress> remote = lookUp(address);
        return names.names().stream()
                        .filter(name -> !name.contains("*"))
                        .limit(MAX_NAMES)
                        .flatMap(name -> lookUp(name).stream())
                        .anyMatch(remote::contains)
                || remote.stream().map(InetAddress::getCanonicalHostName).anyMatch(names::includes);
    }

    private static List<InetAddress> lookUp(String host) {
        try {
            // Java answers an empty name with the loopback address.
            return host.isEmpty() ? List.of() : List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    /** Netty calls only the methods with an engine, on the thread for handshakes. */
    private final class HostCheck extends X509ExtendedTrustManager {
        private final X509ExtendedTrustManager issuers;

        HostCheck(X509ExtendedTrustManager issuers) {
            this.issuers = issuers;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            issuers.checkClientTrusted(chain, type, engine);
            check(chain[0], engine.getPeerHost());
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            issuers.checkClientTrusted(chain, type, socket);
            check(chain[0], socket.getInetAddress().getHostAddress());
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("the address of the other side is unknown");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            issuers.checkServerTrusted(chain, type, engine);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            issuers.checkServerTrusted(chain, type, socket);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            issuers.checkServerTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return issuers.getAcceptedIssuers();
        }
    }
}
