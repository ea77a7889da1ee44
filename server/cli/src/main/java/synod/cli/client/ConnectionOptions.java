package synod.cli.client;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.client.Auth;
import synod.client.Client;
import synod.client.Servers;
import synod.client.Transport;
import synod.client.text.TypedText;
import synod.server.security.JaasFile;
import synod.server.security.SaslConfigurationException;

/** Options for the connection: servers, timeout, credentials and TLS. */
public final class ConnectionOptions {
    /** Maximum wait for a reply to a four-letter command. */
    public static final int REPLY_TIMEOUT_MILLIS = 3_000;

    private static final int SESSION_MILLIS = 10_000;
    private static final String DEFAULT_SERVER = "127.0.0.1:2181";

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT[,...]",
            description = "Servers of one ensemble. Default: SYNOD_SERVER, or " + DEFAULT_SERVER + ".")
    private @Nullable String server;

    @Option(
            names = "--timeout",
            paramLabel = "MILLIS",
            description = "Session timeout, and maximum time to connect (" + SESSION_MILLIS
                    + "). For status and session ID: maximum time to wait for a reply (" + REPLY_TIMEOUT_MILLIS + ").")
    private @Nullable Integer timeoutMillis;

    @Option(
            names = "--auth",
            paramLabel = "SCHEME:DATA",
            description = "Your identity, for example digest:user:password. sasl:user:password logs in with a password;"
                    + " sasl: logs in with Kerberos and the section Client of the JAAS configuration. Can be repeated.")
    private List<String> auths = new ArrayList<>();

    @Option(
            names = "--auth-file",
            paramLabel = "FILE",
            description =
                    "File with identities, one per line. Safer than --auth, because other users can see command lines.")
    private @Nullable String authFile;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    /** Returns the transport to the servers: TLS or plain TCP. */
    public Transport transport() {
        return tls.transport();
    }

    /** Returns the servers of the option or of the environment. */
    public Servers servers() {
        String text = server;
        if (text == null) {
            String configured = System.getenv("SYNOD_SERVER");
            text = configured == null || configured.isBlank() ? DEFAULT_SERVER : configured;
        }
        return parse(text);
    }

    public static Servers parse(String text) {
        try {
            return Servers.parse(text);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the logins of the options {@code --auth} and {@code --auth-file}. */
    public static List<Auth> credentials(List<String> auths, @Nullable String authFile) throws IOException {
        List<String> all = new ArrayList<>(auths);
        if (authFile != null) {
            TypedText.decode(authFile, InputLimit.ofRequest().read(authFile))
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(all::add);
        }
        if (all.contains("sasl:")) {
            loadJaas();
        }
        return all.stream().map(ConnectionOptions::credential).toList();
    }

    /** Reads the JAAS configuration as a server does. Java's own errors can contain a password. */
    private static void loadJaas() {
        String file = System.getProperty(JaasFile.PROPERTY);
        try {
            if (file != null) {
                Configuration.setConfiguration(JaasFile.read(file));
            }
        } catch (SaslConfigurationException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    public static Auth credential(String text) {
        try {
            return Auth.parse(text);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private int millis(int defaultMillis) {
        int millis = timeoutMillis == null ? defaultMillis : timeoutMillis;
        if (millis < 1) {
            throw new UsageException("--timeout must be a positive number of milliseconds");
        }
        return millis;
    }

    /** Returns the maximum wait for a reply to a four-letter command. */
    public int replyTimeoutMillis() {
        return millis(REPLY_TIMEOUT_MILLIS);
    }

    /** Opens a session with any server of the ensemble. */
    public Client connect(Client.Listener listener) throws IOException, InterruptedException {
        return connect(servers(), listener);
    }

    /** Opens a session with other servers than those of the option. */
    public Client connect(Servers others, Client.Listener listener) throws IOException, InterruptedException {
        return Client.connect(others, transport(), millis(SESSION_MILLIS), credentials(auths, authFile), listener);
    }

    /** Opens a session that stays with one server. */
    public Client connect(Servers.Address one, Client.Listener listener) throws IOException, InterruptedException {
        return connect(new Servers(List.of(one)), listener);
    }
}
