package synod.server.security;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilder;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXRevocationChecker;
import java.security.cert.X509CertSelector;
import java.util.EnumSet;
import java.util.Set;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import synod.client.tls.ContainerNameTrust;
import synod.client.tls.StoreFile;
import synod.client.tls.TlsConfigurationException;

/** Factory for trust managers, which check certificates against a trust store and for revocation. */
final class Trust {
    private static final String ALGORITHM = "PKIX";

    private Trust() {}

    /** @throws TlsConfigurationException if the trust store cannot be used */
    static X509ExtendedTrustManager of(TlsSettings settings, @Nullable StoreFile file) {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(ALGORITHM);
            if (file == null) {
                // These connections have no certificates to check, so any trust store is suitable. Use Java's own.
                factory.init((KeyStore) null);
            } else {
                factory.init(new CertPathTrustManagerParameters(parameters(settings, file.openTrust())));
            }
            return new ContainerNameTrust((X509ExtendedTrustManager) factory.getTrustManagers()[0]);
        } catch (GeneralSecurityException e) {
            String named = file == null ? settings.prefix() + "trustStore" : file.label();
            throw new TlsConfigurationException(named + " cannot be used: " + Tls.reason(e));
        }
    }

    private static PKIXBuilderParameters parameters(TlsSettings settings, KeyStore store)
            throws GeneralSecurityException {
        PKIXBuilderParameters parameters = new PKIXBuilderParameters(store, new X509CertSelector());
        boolean isRevocable = settings.checksCrl() || settings.checksOcsp();
        parameters.setRevocationEnabled(isRevocable);
        if (isRevocable) {
            PKIXRevocationChecker checker = (PKIXRevocationChecker)
                    CertPathBuilder.getInstance(ALGORITHM).getRevocationChecker();
            checker.setOptions(options(settings));
            parameters.addCertPathChecker(checker);
        }
        return parameters;
    }

    /** Returns options that refuse a certificate if its revocation status is unknown. */
    private static Set<PKIXRevocationChecker.Option> options(TlsSettings settings) {
        if (!settings.checksOcsp()) {
            return EnumSet.of(PKIXRevocationChecker.Option.PREFER_CRLS, PKIXRevocationChecker.Option.NO_FALLBACK);
        }
        return settings.checksCrl()
                ? EnumSet.noneOf(PKIXRevocationChecker.Option.class)
                : EnumSet.of(PKIXRevocationChecker.Option.NO_FALLBACK);
    }
}
