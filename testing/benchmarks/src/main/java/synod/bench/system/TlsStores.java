package synod.bench.system;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The key stores in a folder. All servers and clients share one key, and trust its certificate. */
public record TlsStores(Path folder) {
    private static final String PASSWORD = "benchmark";
    private static final String KEYS = "keyStore";
    private static final String TRUSTED = "trustStore";

    /** Creates the files. */
    public void create() throws IOException, InterruptedException {
        Tool.run(
                folder,
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair -alias peer -keyalg EC -dname CN=localhost -ext san=ip:127.0.0.1,dns:localhost"
                        + " -keystore " + KEYS + ".p12 -storepass " + PASSWORD);
        try (OutputStream out = Files.newOutputStream(file(TRUSTED))) {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            trusted.setCertificateEntry("peer", load(KEYS).getCertificate("peer"));
            trusted.store(out, PASSWORD.toCharArray());
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot create the trust store: " + e.getMessage(), e);
        }
    }

    /** Returns the lines of {@code zoo.cfg} for TLS between the servers. */
    public List<String> peerSettings() {
        return settings("ssl.quorum.", "sslQuorum=true");
    }

    /** Returns the lines that let the client port accept TLS too. ZooKeeper has TLS only with Netty. */
    public List<String> clientSettings() {
        return settings(
                "ssl.",
                "client.portUnification=true",
                "authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider",
                "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory");
    }

    private List<String> settings(String prefix, String... first) {
        List<String> lines = new ArrayList<>(List.of(first));
        for (String store : List.of(KEYS, TRUSTED)) {
            lines.add(prefix + store + ".location=" + file(store));
            lines.add(prefix + store + ".password=" + PASSWORD);
        }
        return lines;
    }

    /** Returns the source of sockets for a client. */
    public SSLContext context() throws IOException {
        try {
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(load(KEYS), PASSWORD.toCharArray());
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(load(TRUSTED));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot read the key stores: " + e.getMessage(), e);
        }
    }

    private KeyStore load(String store) throws IOException, GeneralSecurityException {
        return KeyStore.getInstance(file(store).toFile(), PASSWORD.toCharArray());
    }

    private Path file(String store) {
        return folder.resolve(store + ".p12").toAbsolutePath();
    }
}
