package synod.feature.kubernetes;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import synod.server.json.JsonReader;

/** The StatefulSet of this pod, as the API server of Kubernetes shows it to the pod's service account. For one thread. */
public final class StatefulSet {
    /** Thrown if the StatefulSet or the right to read it does not exist. An uninstallation deletes both, in any order. */
    public static final class GoneException extends IOException {
        private static final long serialVersionUID = 1L;

        GoneException(String message) {
            super(message);
        }
    }

    private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int MAX_ANSWER_BYTES = 64 << 10;
    private static final Set<Integer> GONE = Set.of(401, 403, 404);

    private final String name;

    /** Java reuses a connection only with the same factory. */
    private @Nullable SSLSocketFactory sockets;

    public StatefulSet(String name) {
        this.name = name;
    }

    /** Returns the number of replicas that the StatefulSet should have now. */
    public int replicas() throws IOException {
        String host = System.getenv("KUBERNETES_SERVICE_HOST");
        if (host == null || !Files.exists(ACCOUNT.resolve("token"))) {
            throw new IOException("this process has no token of a service account in " + ACCOUNT);
        }
        URI address = URI.create("https://" + (host.contains(":") ? "[" + host + "]" : host) + ":"
                + System.getenv().getOrDefault("KUBERNETES_SERVICE_PORT", "443") + "/apis/apps/v1/namespaces/"
                + read("namespace") + "/statefulsets/" + name + "/scale");
        HttpsURLConnection call = (HttpsURLConnection) address.toURL().openConnection(java.net.Proxy.NO_PROXY);
        try {
            sockets = sockets == null ? trusting(ACCOUNT.resolve("ca.crt")) : sockets;
            call.setSSLSocketFactory(sockets);
            call.setConnectTimeout(TIMEOUT_MILLIS);
            call.setReadTimeout(TIMEOUT_MILLIS);
            call.setInstanceFollowRedirects(false);
            // Kubernetes replaces the token from time to time.
            call.setRequestProperty("Authorization", "Bearer " + read("token"));
            call.setRequestProperty("Accept", "application/json");
            return answer(call);
        } catch (IOException e) {
            // The authority may have changed too.
            sockets = null;
            call.disconnect();
            throw e;
        }
    }

    private int answer(HttpsURLConnection call) throws IOException {
        int status = call.getResponseCode();
        if (status != HttpsURLConnection.HTTP_OK) {
            String text = "Kubernetes answers " + status + " for statefulsets/" + name + "/scale";
            throw GONE.contains(status)
                    ? new GoneException(text + ": it is deleted, or the service account may not get it")
                    : new IOException(text);
        }
        try (InputStream body = call.getInputStream()) {
            return replicasIn(new String(body.readNBytes(MAX_ANSWER_BYTES), StandardCharsets.UTF_8));
        }
    }

    static int replicasIn(String scale) throws IOException {
        Object spec;
        try {
            spec = JsonReader.parse(scale).get("spec");
        } catch (IllegalArgumentException e) {
            throw new IOException("the answer of Kubernetes is " + e.getMessage(), e);
        }
        if (spec instanceof Map<?, ?> fields) {
            // Kubernetes leaves out a number that is 0.
            if (fields.isEmpty()) {
                return 0;
            }
            if (fields.get("replicas") instanceof Long replicas && replicas >= 0 && replicas <= Integer.MAX_VALUE) {
                return replicas.intValue();
            }
        }
        throw new IOException("the answer of Kubernetes has no number of replicas");
    }

    private static String read(String file) throws IOException {
        return Files.readString(ACCOUNT.resolve(file)).strip();
    }

    private static SSLSocketFactory trusting(Path authorities) throws IOException {
        try (InputStream in = Files.newInputStream(authorities)) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("authority" + store.size(), certificate);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException(authorities + " cannot be used: " + e.getMessage(), e);
        }
    }
}
