package synod.cli.admin;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.LocalEnsemble;
import synod.cli.client.SecretFile;
import synod.cli.client.ServerOption;
import synod.cli.client.TlsOptions;
import synod.cli.client.UsageException;
import synod.cli.output.HumanText;
import synod.client.Servers;
import synod.client.Transport;
import synod.client.internal.text.TypedText;

/** Options for the HTTP ports of any number of servers: the client ports from which to find them, the login and TLS. */
public final class AdminLogin {
    @Mixin
    private ServerOption ensemble = new ServerOption();

    @Option(
            names = "--auth-file",
            paramLabel = "FILE",
            description = "Token file, from synod token issue. Default: SYNOD_AUTH_FILE.")
    private @Nullable Path authFile;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    /** The header {@code Authorization}. It is read only once, because the file can be a pipe. */
    private @Nullable String authorization;

    private AdminClient.@Nullable Network network;

    /** The least default of {@code --reply-timeout}. */
    private int patientMillis;

    /** Returns a client for a verb that has the options of a session, and so cannot have these too. */
    public static AdminClient clientBeside(ConnectionOptions session, @Nullable String address) {
        AdminLogin login = beside(session);
        return address == null ? login.anyClient() : login.client(address);
    }

    private static AdminLogin beside(ConnectionOptions session) {
        AdminLogin login = new AdminLogin();
        login.ensemble = session.ensemble();
        login.tls = session.tls();
        return login;
    }

    /**
     * Returns a client for the admin port with the options of a verb that works in a session. A digest login goes with the token, so
     * the access lists treat the caller as on the client port.
     *
     * @param address the admin port; null to find it
     */
    public static AdminClient client(ConnectionOptions options, @Nullable String address) throws IOException {
        return withLogins(clientBeside(options, address), options);
    }

    private static AdminClient withLogins(AdminClient client, ConnectionOptions options) throws IOException {
        List<String> given = options.logins().stream().map(String::strip).toList();
        String token =
                given.stream().filter(ConnectionOptions::isToken).findFirst().orElse(null);
        String digest = given.stream()
                .filter(line -> line.startsWith("digest:"))
                .findFirst()
                .orElse(null);
        if (token != null && !token.matches("\\w+:[!-~]+")) {
            throw new AdminException(
                    AdminException.USAGE, "a token must be one word of ASCII, as synod token issue prints it");
        }
        return client.as(
                token == null || !options.hasLogin() ? null : token.replaceFirst(":", " "),
                digest == null
                        ? null
                        : "digest "
                                + URLEncoder.encode(digest.substring("digest:".length()), StandardCharsets.UTF_8)
                                        .replace("+", "%20")
                                        .replace("%3A", ":"));
    }

    /** Returns a client as {@link #client(ConnectionOptions, String)} does, for the server with this client port. */
    public static AdminClient clientAt(ConnectionOptions options, Servers.Address server) throws IOException {
        AdminFinder finder =
                new AdminFinder(options.tls(), options.ensemble().replyMillis(ConnectionOptions.REPLY_TIMEOUT_MILLIS));
        return withLogins(beside(options).client(finder.first(List.of(server), false)), options);
    }

    /** Returns a client without a login, for a server that another server has named. A forged name must not get a secret. */
    public AdminClient strangerAt(Servers.Address server) {
        return client(checked(() -> finder().first(List.of(server), false))).withoutLogin();
    }

    /** Returns a client without a login, for an admin port that another server has named. */
    public AdminClient strangerAtAdminPort(String address) {
        return client(address).withoutLogin();
    }

    /** Returns the option {@code --server}. */
    public ServerOption ensemble() {
        return ensemble;
    }

    /** Returns true if the option or the environment names a login. */
    public boolean hasLogin() {
        return authFile != null || ConnectionOptions.defaultAuthFile() != null;
    }

    /** Returns the transport to the client ports. */
    public Transport transport() {
        return tls.transport();
    }

    /** Returns these options as the end of a command line. */
    String text() {
        String login = ConnectionOptions.defaultAuthFile() == null ? " --auth-file FILE" : "";
        return ensemble.text() + (authFile == null ? login : " --auth-file " + authFile) + tls.text();
    }

    /** Raises the default of {@code --reply-timeout}. Call it before the first client is made. */
    void waitAtLeast(Duration wait) {
        patientMillis = Math.toIntExact(wait.toMillis());
    }

    private int replyMillis(int defaultMillis) {
        return checked(() -> ensemble.replyMillis(Math.max(patientMillis, defaultMillis)));
    }

    private AdminFinder finder() {
        return new AdminFinder(tls, replyMillis(ConnectionOptions.REPLY_TIMEOUT_MILLIS));
    }

    /** Returns a client for the first port of {@code SYNOD_ADMIN}, or else the first server of {@code --server} that names its HTTP port. */
    AdminClient anyClient() {
        List<String> ports = ensemble.defaultAdminPorts();
        if (!ports.isEmpty()) {
            return client(ports.get(0));
        }
        return client(checked(() -> finder().first(ensemble.servers().all(), !ensemble.isNamed())));
    }

    /**
     * Returns a source of clients for each server, by the address that the user knows. A source throws {@link AdminException} if it
     * cannot find the port.
     *
     * @param given the HTTP ports; empty for those of {@code SYNOD_ADMIN}, or else of {@code --server}
     */
    public Map<String, Supplier<AdminClient>> clients(List<String> given) {
        List<String> addresses = given.isEmpty() ? ensemble.defaultAdminPorts() : given;
        Map<String, Supplier<AdminClient>> all = new LinkedHashMap<>();
        addresses.forEach(address -> all.put(address, () -> client(address)));
        if (addresses.isEmpty()) {
            List<Servers.Address> servers = checked(ensemble::servers).all();
            boolean isDefault = !ensemble.isNamed() && servers.size() == 1;
            for (Servers.Address server : servers) {
                all.put(server.toString(), () -> client(checked(() -> finder().first(List.of(server), isDefault))));
            }
        }
        return all;
    }

    AdminClient client(AdminFinder.Port port) {
        AdminClient client = client(port.address());
        return port.isGuess() ? client.atGuessedPort() : client;
    }

    /** Returns a client for the HTTP port with this address. The TLS options imply {@code https://}. */
    AdminClient client(String address) {
        if (checked(tls::isUsed) && address.contains("://") && !address.startsWith("https://")) {
            throw new AdminException(AdminException.USAGE, "the TLS options contradict the address " + address);
        }
        AdminClient.Network shared = network;
        if (shared == null) {
            String file = authFile == null ? ConnectionOptions.defaultAuthFile() : authFile.toString();
            authorization = file == null ? null : authorization(file);
            shared = new AdminClient.Network(
                    // Without TLS options, only an address with https:// pays for loading TLS.
                    tls.isUsed()
                            ? checked(tls::transport)
                            : (socket, server) -> tls.secure().wrap(socket, server),
                    Duration.ofMillis(replyMillis(AdminClient.DEFAULT_TIMEOUT_MILLIS)),
                    Duration.ofMillis(replyMillis(AdminClient.DEFAULT_PIECE_MILLIS)));
            network = shared;
        }
        // The login in the environment is meant for other servers than those of synod ensemble.
        String login = authFile != null
                ? authorization
                : LocalEnsemble.withAdmin(address)
                        .map(own -> "bearer " + own.token())
                        .orElse(authorization);
        return new AdminClient(shared, tls.isUsed() ? "https://" : "http://", address, login);
    }

    private static <T> T checked(Supplier<T> options) {
        try {
            return options.get();
        } catch (UsageException e) {
            throw new AdminException(AdminException.USAGE, String.valueOf(e.getMessage()));
        }
    }

    /** Returns the token of a file, or else its first other login. The passwords of SASL never leave in a header. */
    private @Nullable String authorization(String name) {
        String source = authFile == null ? "SYNOD_AUTH_FILE" : "--auth-file";
        Path file = checked(() -> SecretFile.named(source, name));
        List<String> lines;
        try {
            lines = TypedText.read(file)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .toList();
        } catch (IOException e) {
            throw new AdminException(
                    AdminException.USAGE, "cannot read " + source + ": " + HumanText.inline(e.toString()));
        }
        String chosen = lines.stream()
                .filter(ConnectionOptions::isToken)
                .findFirst()
                .or(() ->
                        lines.stream().filter(line -> !line.startsWith("sasl:")).findFirst())
                .orElse(null);
        // Java sends a header as ASCII, and its exception for other characters contains the secret.
        if (lines.isEmpty() || (chosen != null && !chosen.matches("\\w+:[\\t -~]+"))) {
            throw new AdminException(
                    AdminException.USAGE,
                    file + " must have one line of ASCII, as synod token issue prints it, or digest:user:password");
        }
        return chosen == null ? null : chosen.replaceFirst(":", " ");
    }
}
