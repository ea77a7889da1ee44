package synod.client.tls;

import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Creates TLS sockets for a client. */
public final class ClientTls {
    private ClientTls() {}

    /**
     * Returns a factory for sockets. Its sockets do not check the host name in the server's certificate unless the caller
     * enables that.
     *
     * @param keys key and certificate of the client, or null if it has none
     * @param trust trusted certificates, or null for those of Java
     * @throws TlsConfigurationException if one of the stores cannot be used
     */
    public static SSLSocketFactory socketFactory(@Nullable StoreFile keys, @Nullable StoreFile trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    keys == null ? null : keyManagerFactory(keys).getKeyManagers(),
                    new TrustManager[] {serverTrust(trust)},
                    null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new TlsConfigurationException(
                    (keys == null ? "TLS" : keys.label()) + " cannot be used: " + e.getMessage());
        }
    }

    /**
     * Returns the key and the certificate of a client.
     *
     * @throws TlsConfigurationException if the store cannot be used
     */
    public static KeyManagerFactory keys(StoreFile keys) {
        try {
            return keyManagerFactory(keys);
        } catch (GeneralSecurityException e) {
            throw new TlsConfigurationException(keys.label() + " cannot be used: " + e.getMessage());
        }
    }

    /**
     * Returns the trusted certificates.
     *
     * @throws TlsConfigurationException if the store cannot be used
     */
    public static TrustManagerFactory trust(StoreFile trust) {
        try {
            return trustManagerFactory(trust);
        } catch (GeneralSecurityException e) {
            throw new TlsConfigurationException(trust.label() + " cannot be used: " + e.getMessage());
        }
    }

    /**
     * Returns the check of a server's certificate. Unlike that of {@link #trust}, it can verify a host name with an underscore.
     *
     * @param trust trusted certificates, or null for those of Java
     * @throws TlsConfigurationException if the store cannot be used
     */
    public static X509ExtendedTrustManager serverTrust(@Nullable StoreFile trust) {
        try {
            return new ContainerNameTrust(
                    (X509ExtendedTrustManager) trustManagerFactory(trust).getTrustManagers()[0]);
        } catch (GeneralSecurityException e) {
            throw new TlsConfigurationException(
                    (trust == null ? "TLS" : trust.label()) + " cannot be used: " + e.getMessage());
        }
    }

    private static KeyManagerFactory keyManagerFactory(StoreFile keys) throws GeneralSecurityException {
        StoreFile.Opened opened = keys.openKeys();
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(opened.store(), opened.secret());
        return factory;
    }

    private static TrustManagerFactory trustManagerFactory(@Nullable StoreFile trust) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(trust == null ? null : trust.openTrust());
        return factory;
    }
}
