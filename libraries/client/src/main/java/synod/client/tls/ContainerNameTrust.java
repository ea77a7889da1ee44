package synod.client.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Extends Java's host name verification to names such as {@code shop_zk2}, which Docker gives to containers. Java refuses a name with
 * an underscore, whatever the certificate says. This class then applies the usual rules itself.
 */
public final class ContainerNameTrust extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager java;

    /** Wraps a trust manager of Java, which still makes all other checks. */
    public ContainerNameTrust(X509ExtendedTrustManager java) {
        this.java = java;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        try {
            java.checkServerTrusted(chain, type, engine);
        } catch (CertificateException e) {
            checkAgain(e, chain, type, engine.getPeerHost());
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        try {
            java.checkServerTrusted(chain, type, socket);
        } catch (CertificateException e) {
            checkAgain(
                    e, chain, type, ((SSLSocket) socket).getHandshakeSession().getPeerHost());
        }
    }

    /** Accepts a certificate only if Java has refused the form of the name, the issuer is trusted, and the certificate has the name. */
    private void checkAgain(CertificateException refusal, X509Certificate[] chain, String type, @Nullable String host)
            throws CertificateException {
        if (host == null || !host.contains("_") || !(refusal.getCause() instanceof IllegalArgumentException)) {
            throw refusal;
        }
        java.checkServerTrusted(chain, type);
        CertificateNames names = CertificateNames.of(chain[0]);
        if (!names.includes(host)) {
            throw new CertificateException("the certificate is for " + names.names() + ", not for the host " + host);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        java.checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        java.checkClientTrusted(chain, type, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        java.checkClientTrusted(chain, type, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        java.checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return java.getAcceptedIssuers();
    }
}
