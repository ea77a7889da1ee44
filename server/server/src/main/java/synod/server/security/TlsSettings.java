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
        if (trustStore == null && clientCertificate != ClientCertificate.NONE) {
            throw new TlsConfigurationException(
                    prefix + "trustStore.location is missing: set it to a store with the trusted certificates, or set "
                            + prefix + "clientAuth=none");
        }
    }

    /** Returns the same settings with another rule for the certificate of the connecting side. */
    public TlsSettings withClientCertificate(ClientCertificate other) {
        return new TlsSettings(
                prefix,
                keyStore,
                trustStore,
                other,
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
