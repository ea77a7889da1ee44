package synod.cli.client;

import java.nio.file.Path;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import synod.client.Transport;
import synod.client.lock.LockClientSettings;
import synod.client.tls.ClientTls;
import synod.client.tls.Password;
import synod.client.tls.StoreFile;
import synod.client.tls.StoreType;
import synod.client.tls.TlsConfigurationException;

/** Options for TLS. Each has its default in a variable, unless {@code SYNOD_TLS} is false. */
public final class TlsOptions {
    private static final String PASSWORD = "--tls-password-file";

    @Option(names = "--tls", description = "Uses TLS. The other TLS options imply this one. Default: SYNOD_TLS.")
    private boolean isEnabled;

    @Option(
            names = "--tls-trust",
            paramLabel = "FILE",
            description = "Trust store (PEM, PKCS12 or JKS). Default: SYNOD_TLS_TRUST, or the JVM's.")
    private @Nullable Path trust;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "Key store with your client certificate, for mutual TLS. Default: SYNOD_TLS_KEY.")
    private @Nullable Path key;

    @Option(
            names = PASSWORD,
            paramLabel = "FILE",
            description = "File with the key store and trust store password. Default: SYNOD_TLS_PASSWORD_FILE.")
    private @Nullable Path passwordFile;

    @Option(names = "--tls-any-host", description = "Disables hostname verification. Default: SYNOD_TLS_ANY_HOST.")
    private boolean isAnyHost;

    /** Returns the transport to the servers: TLS or plain TCP. */
    public Transport transport() {
        return isUsed() ? secure() : Transport.PLAIN;
    }

    /** Returns a transport with TLS, even if no option asks for it. */
    public Transport secure() {
        boolean checksHost = !acceptsAnyHost();
        SSLSocketFactory factory;
        try {
            factory = ClientTls.socketFactory(keyStore(), trustStore());
        } catch (TlsConfigurationException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        return (connected, server) -> {
            SSLSocket socket = (SSLSocket) factory.createSocket(connected, server.host(), server.port(), true);
            if (checksHost) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
            }
            socket.startHandshake();
            return socket;
        };
    }

    /** Returns the given options as the end of a command line. */
    public String text() {
        return (isEnabled ? " --tls" : "")
                + (trust == null ? "" : " --tls-trust " + trust)
                + (key == null ? "" : " --tls-key " + key)
                + (passwordFile == null ? "" : " " + PASSWORD + " " + passwordFile)
                + (isAnyHost ? " --tls-any-host" : "");
    }

    /** Returns true if any of the options is given, or set in the environment. */
    public boolean isUsed() {
        return isEnabled
                || OptionDefaults.flag("SYNOD_TLS", false)
                || file(trust, "SYNOD_TLS_TRUST") != null
                || file(key, "SYNOD_TLS_KEY") != null
                || file(passwordFile, "SYNOD_TLS_PASSWORD_FILE") != null
                || acceptsAnyHost();
    }

    private static boolean readsEnvironment() {
        return OptionDefaults.flag("SYNOD_TLS", true);
    }

    private static @Nullable Path file(@Nullable Path given, String variable) {
        return given == null && readsEnvironment() ? OptionDefaults.file(variable) : given;
    }

    private boolean acceptsAnyHost() {
        return isAnyHost || (readsEnvironment() && OptionDefaults.flag("SYNOD_TLS_ANY_HOST", false));
    }

    private @Nullable StoreFile keyStore() {
        return store(key == null ? "SYNOD_TLS_KEY" : "--tls-key", file(key, "SYNOD_TLS_KEY"));
    }

    private @Nullable StoreFile trustStore() {
        return store(trust == null ? "SYNOD_TLS_TRUST" : "--tls-trust", file(trust, "SYNOD_TLS_TRUST"));
    }

    /** Returns the settings of a client of the lock service; null for no TLS. */
    public LockClientSettings.@Nullable Tls forLocks() {
        return isUsed() ? new LockClientSettings.Tls(keyStore(), trustStore(), acceptsAnyHost()) : null;
    }

    private @Nullable StoreFile store(String option, @Nullable Path file) {
        if (file == null) {
            return null;
        }
        String type = StoreType.nameOfFile(file);
        if (type == null) {
            // The value can be a private key in place of its file.
            throw new UsageException(
                    option + ": unknown type; the name of the file must end with .pem, .p12, .pfx, .jks or .bcfks");
        }
        Path secret = file(passwordFile, "SYNOD_TLS_PASSWORD_FILE");
        if (secret != null) {
            SecretFile.named(passwordFile == null ? "SYNOD_TLS_PASSWORD_FILE" : PASSWORD, secret.toString());
        }
        return new StoreFile(
                option,
                "the file name extension",
                file,
                type,
                secret == null ? Password.of(PASSWORD, "") : Password.inFile(PASSWORD, secret));
    }
}
