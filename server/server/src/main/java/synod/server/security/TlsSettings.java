package synod.server.security;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.client.tls.StoreFile;
import synod.client.tls.TlsConfigurationException;

/**
 * TLS settings for one kind of connection: those of clients, or those between servers.
 *
 * @param prefix the prefix of the configuration keys: {@code ssl.} or {@code ssl.quorum.}
 * @param keyStore the key and the certificate of this server
 * @param trustStore the trusted certificates; null if none are requested
 * @param diallingKeyStore the key for connections that this server opens; usually {@code keyStore}
 * @param acceptingTrustStore the trusted certificates for connections that it accepts; usually {@code trustStore}
 * @param clientCertificate the rule for the certificate of the connecting side
 * @param protocols the allowed versions of TLS
 * @param cipherSuites the allowed cipher suites; empty for those with forward secrecy
 * @param checksHosts true if the certificate of a dialled server must contain its host name
 * @param checksAddresses true if the certificate of the connecting side must contain its address
 * @param checksCrl true to check the revocation lists that certificates name
 * @param checksOcsp true to ask the OCSP responders that certificates name
 * @param handshakeMillis the maximum duration of a handshake
 * @param isReloaded true to reload changed files for new connections
 */
public record TlsSettings(
        String prefix,
        StoreFile keyStore,
        @Nullable StoreFile trustStore,
        StoreFile diallingKeyStore,
        @Nullable StoreFile acceptingTrustStore,
        ClientCertificate clientCertificate,
        List<String> protocols,
        List<String> cipherSuites,
        boolean checksHosts,
        boolean checksAddresses,
        boolean checksCrl,
        boolean checksOcsp,
        long handshakeMillis,
        boolean isReloaded) {
    /** @throws TlsConfigurationException if certificates are requested without a trust store */
    public TlsSettings {
        protocols = List.copyOf(protocols);
        cipherSuites = List.copyOf(cipherSuites);
        if (handshakeMillis <= 0) {
            throw new IllegalArgumentException(
                    "the handshake timeout must be positive, not " + handshakeMillis + " ms");
        }
        if (acceptingTrustStore == null && clientCertificate != ClientCertificate.NONE) {
            throw new TlsConfigurationException(
                    prefix + "trustStore.location is missing: set it to a store with the trusted certificates, or set "
                            + prefix + "clientAuth=none");
        }
    }

    /** Creates settings with the same stores for both directions. */
    public TlsSettings(
            String prefix,
            StoreFile keyStore,
            @Nullable StoreFile trustStore,
            ClientCertificate clientCertificate,
            List<String> protocols,
            List<String> cipherSuites,
            boolean checksHosts,
            boolean checksAddresses,
            boolean checksCrl,
            boolean checksOcsp,
            long handshakeMillis,
            boolean isReloaded) {
        this(
                prefix,
                keyStore,
                trustStore,
                keyStore,
                trustStore,
                clientCertificate,
                protocols,
                cipherSuites,
                checksHosts,
                checksAddresses,
                checksCrl,
                checksOcsp,
                handshakeMillis,
                isReloaded);
    }

    /** Returns the settings for the admin port. As in ZooKeeper, it checks its callers with {@code trustStore}. */
    public TlsSettings forAdminPort(ClientCertificate asked) {
        return new TlsSettings(
                prefix,
                keyStore,
                trustStore,
                diallingKeyStore,
                trustStore,
                asked,
                protocols,
                cipherSuites,
                checksHosts,
                checksAddresses,
                checksCrl,
                checksOcsp,
                handshakeMillis,
                isReloaded);
    }
}
