package synod.server.security;

import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import synod.client.tls.Password;
import synod.client.tls.StoreFile;
import synod.client.tls.StoreType;

/** Key with a self-signed certificate for the loopback address. */
public record SelfMade(PrivateKey key, X509Certificate certificate) {
    /** The password of all stores that this class writes. */
    public static final String SECRET = "tHis-Is-s3cret";

    private static final AtomicLong SERIAL = new AtomicLong(1);

    /** Creates a key and a certificate for a subject such as {@code CN=server}. */
    public static SelfMade of(String name) {
        return of(name, Duration.ofDays(1));
    }

    /** Creates a certificate that ends after {@code validity}, and also has these host names or URIs. */
    public static SelfMade of(String name, Duration validity, String... hosts) {
        return of(name, validity, List.of(), hosts);
    }

    /** Creates a certificate with further extensions. */
    public static SelfMade of(String name, Duration validity, List<Extension> extensions, String... hosts) {
        GeneralName[] names = new GeneralName[hosts.length + 1];
        names[0] = new GeneralName(GeneralName.iPAddress, "127.0.0.1");
        for (int i = 0; i < hosts.length; i++) {
            names[i + 1] = new GeneralName(
                    hosts[i].contains(":") ? GeneralName.uniformResourceIdentifier : GeneralName.dNSName, hosts[i]);
        }
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            KeyPair pair = generator.generateKeyPair();
            X500Name subject = new X500Name(name);
            Instant now = Instant.now();
            JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                    subject,
                    BigInteger.valueOf(SERIAL.getAndIncrement()),
                    Date.from(now.minus(Duration.ofHours(1))),
                    Date.from(now.plus(validity)),
                    subject,
                    pair.getPublic());
            builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
            for (Extension extension : extensions) {
                builder.addExtension(extension);
            }
            return new SelfMade(
                    pair.getPrivate(),
                    new JcaX509CertificateConverter()
                            .getCertificate(builder.build(
                                    new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate()))));
        } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Writes a key store with the key and the certificate. */
    public Path writeKeys(Path file, StoreType type) throws IOException, GeneralSecurityException {
        if (type == StoreType.PEM) {
            return Files.writeString(file, section("PRIVATE KEY", key.getEncoded()) + pem());
        }
        KeyStore store = empty(type);
        store.setKeyEntry("me", key, SECRET.toCharArray(), new Certificate[] {certificate});
        return write(file, store);
    }

    /** Writes a trust store with the certificate. */
    public Path writeTrust(Path file, StoreType type) throws IOException, GeneralSecurityException {
        if (type == StoreType.PEM) {
            return Files.writeString(file, pem());
        }
        KeyStore store = empty(type);
        store.setCertificateEntry("other", certificate);
        return write(file, store);
    }

    private String pem() throws GeneralSecurityException {
        return section("CERTIFICATE", certificate.getEncoded());
    }

    /** Returns a section of a PEM file. */
    static String section(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END "
                + label + "-----\n";
    }

    private static KeyStore empty(StoreType type) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(type.name());
        store.load(null, null);
        return store;
    }

    private static Path write(Path file, KeyStore store) throws IOException, GeneralSecurityException {
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, SECRET.toCharArray());
        }
        return file;
    }

    /** Returns settings with which both sides use and trust this certificate. */
    public TlsSettings settings(Path folder, ClientCertificate asked, long handshakeMillis)
            throws IOException, GeneralSecurityException {
        return new TlsSettings(
                "ssl.",
                new StoreFile(
                        "ssl.keyStore.location",
                        "ssl.keyStore.type",
                        writeKeys(folder.resolve("keys.p12"), StoreType.PKCS12),
                        StoreType.PKCS12,
                        Password.of("ssl.keyStore.password", SECRET)),
                new StoreFile(
                        "ssl.trustStore.location",
                        "ssl.trustStore.type",
                        writeTrust(folder.resolve("trust.p12"), StoreType.PKCS12),
                        StoreType.PKCS12,
                        Password.of("ssl.trustStore.password", SECRET)),
                asked,
                List.of("TLSv1.3", "TLSv1.2"),
                List.of(),
                true,
                false,
                false,
                false,
                handshakeMillis,
                true);
    }
}
