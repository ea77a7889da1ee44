package synod.cli.client;

import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.client.Auth;
import synod.client.Client;
import synod.client.Servers;
import synod.client.Transport;
import synod.client.internal.text.TypedText;
import synod.server.security.JaasFile;
import synod.server.security.SaslConfigurationException;

/** Options for the connection: servers, timeout, credentials and TLS. */
public final class ConnectionOptions {
    /** Default wait for a reply to a four-letter command. */
    public static final int REPLY_TIMEOUT_MILLIS = 3_000;

    private static final int SESSION_MILLIS = 10_000;

    @Mixin
    private ServerOption ensemble = new ServerOption();

    @Option(
            names = "--timeout",
            paramLabel = Durations.LABEL,
            converter = Durations.IntMillis.class,
            description = "Session and connect timeout. Default: --reply-timeout, SYNOD_TIMEOUT, or 10s. For status and"
                    + " session ID, it also stands for --reply-timeout."
                    + Durations.BARE_MILLIS)
    private @Nullable Integer timeoutMillis;

    @Option(
            names = "--auth",
            paramLabel = "SCHEME:DATA",
            description = "Credentials: digest:user:password, sasl:user:password, or sasl: for Kerberos with the"
                    + " Client section of the JAAS configuration. Repeatable.")
    private List<String> auths = new ArrayList<>();

    @Option(
            names = "--auth-file",
            paramLabel = "FILE",
            description = "Credentials file, one entry per line. Safer than --auth, because other users can see"
                    + " command lines. Default: SYNOD_AUTH_FILE.")
    private @Nullable String authFile;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    private @Nullable List<String> logins;

    /**
     * Returns the options for a verb that declares its own.
     *
     * @param logins empty for those of the environment
     */
    public static ConnectionOptions of(ServerOption ensemble, TlsOptions tls, List<String> logins) {
        ConnectionOptions options = new ConnectionOptions();
        options.ensemble = ensemble;
        options.tls = tls;
        options.auths = logins;
        return options;
    }

    /** Returns the transport to the servers: TLS or plain TCP. */
    public Transport transport() {
        return tls.transport();
    }

    /** Returns the option {@code --server}. */
    public ServerOption ensemble() {
        return ensemble;
    }

    /** Returns the options for TLS. */
    public TlsOptions tls() {
        return tls;
    }

    /** Returns the logins for all ports. They are read only once, because the file can be a pipe. */
    public List<String> logins() throws IOException {
        List<String> known = logins == null ? logins(auths, authFile) : logins;
        logins = known;
        return known;
    }

    /** Returns true if the command line names a login. */
    public boolean hasLogin() {
        return authFile != null || !auths.isEmpty();
    }

    /** Returns true if any TLS option is given. */
    public boolean usesTls() {
        return tls.isUsed();
    }

    /** Returns true if the option or the environment names servers. */
    public boolean namesServers() {
        return ensemble.isNamed();
    }

    /** Returns the servers of the option or of the environment. */
    public Servers servers() {
        return ensemble.servers();
    }

    public static Servers parse(String text) {
        try {
            return Servers.parse(text);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the file of {@code SYNOD_AUTH_FILE}, or null. */
    public static @Nullable String defaultAuthFile() {
        return OptionDefaults.text("SYNOD_AUTH_FILE");
    }

    /** Returns true for a token. Only the admin port gets it, so that one file can have the logins for all ports. */
    public static boolean isToken(String login) {
        return login.strip().toLowerCase(Locale.ROOT).startsWith("bearer:");
    }

    /** Returns the logins of the options {@code --auth} and {@code --auth-file}, or else those of {@code SYNOD_AUTH_FILE}. */
    public static List<String> logins(List<String> auths, @Nullable String authFile) throws IOException {
        List<String> all = new ArrayList<>(auths);
        String file = authFile == null && auths.isEmpty() ? defaultAuthFile() : authFile;
        if (file != null) {
            SecretFile.named(authFile == null ? "SYNOD_AUTH_FILE" : "--auth-file", file);
            TypedText.decode(file, InputLimit.ofRequest().read(file))
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(all::add);
        }
        return all;
    }

    /** Returns the logins that are meant for the client port and the lock port. */
    public static List<Auth> credentials(List<String> all) {
        if (all.contains("sasl:")) {
            loadJaas();
        }
        return all.stream()
                .filter(login -> !isToken(login))
                .map(ConnectionOptions::credential)
                .toList();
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
        Integer given = ensemble.givenReplyMillis();
        return given == null ? millis(ensemble.replyMillis(REPLY_TIMEOUT_MILLIS)) : given;
    }

    /** A session gives up on a silent server within its timeout, so that follows the reply timeout unless it is set. */
    private int sessionMillis() {
        Integer usual = ensemble.givenReplyMillis() == null ? OptionDefaults.millis("SYNOD_TIMEOUT") : null;
        return millis(usual == null ? ensemble.replyMillis(SESSION_MILLIS) : usual);
    }

    /** Opens a session with any server of the ensemble. All requests fail after it has expired. */
    public Client connect(Client.Listener listener) throws IOException, InterruptedException {
        return connect(servers(), listener);
    }

    /** Opens a session with other servers than those of the option. */
    public Client connect(Servers others, Client.Listener listener) throws IOException, InterruptedException {
        return builder(others).listener(listener).connect();
    }

    /** Returns the settings for a session with these servers. */
    public Client.Builder builder(Servers others) throws IOException {
        Client.Builder builder =
                commandClient(others).transport(transport()).sessionTimeout(Duration.ofMillis(sessionMillis()));
        credentials(logins()).forEach(builder::auth);
        return builder;
    }

    /**
     * Returns the settings that all commands share. A command waits as long as its server answers pings, because a rate limit can delay it
     * for long. It does not know the server's limit for a request. It handles events before the replies that follow them.
     */
    public static Client.Builder commandClient(Servers servers) {
        return Client.builder(servers)
                .callTimeout(ChronoUnit.FOREVER.getDuration())
                .maxRequestBytes(Integer.MAX_VALUE)
                .callsAwaitCallbacks();
    }

    /** Opens a session that stays with one server. */
    public Client connect(Servers.Address one, Client.Listener listener) throws IOException, InterruptedException {
        return connect(new Servers(List.of(one)), listener);
    }
}
