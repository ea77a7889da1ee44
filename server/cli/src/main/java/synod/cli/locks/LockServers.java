package synod.cli.locks;

import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.TlsOptions;
import synod.client.Auth;
import synod.client.Servers;
import synod.client.lock.LockClientSettings;

/** Options for the connection to the lock service. */
final class LockServers {
    /** The distance from the client port to the lock port, unless an option says otherwise. */
    private static final int DISTANCE = 100;

    /** The part of the command that fits into the label of a session. */
    private static final int LABEL_CHARS = 56;

    private static final String DEFAULT_SERVERS = "127.0.0.1:" + LockClientSettings.DEFAULT_PORT;

    /** This reference keeps the level, because Java's loggers can be collected. */
    private static final Logger LOGGERS = Logger.getLogger("");

    @Option(
            names = "--locks",
            paramLabel = "SERVERS",
            description = "Lock ports as HOST:PORT[,...], or dns:CELL, or dns://DNS_SERVER/CELL."
                    + " Default: SYNOD_LOCKS, or the servers in SYNOD_SERVER with ports" + " higher by " + DISTANCE
                    + ", or " + DEFAULT_SERVERS + ".")
    private @Nullable String locks;

    @Option(
            names = "--connect-timeout",
            paramLabel = "SECONDS",
            defaultValue = "15",
            description = "Maximum time to find the master of the lock service (${DEFAULT-VALUE}).")
    private double connectSeconds = 15;

    @Option(
            names = "--auth",
            paramLabel = "SCHEME:DATA",
            description = "Your login: digest:USER:PASSWORD, sasl:USER:PASSWORD, or sasl: for Kerberos."
                    + " Default: SYNOD_LOCKS_AUTH.")
    private @Nullable String auth;

    @Option(
            names = "--auth-file",
            paramLabel = "FILE",
            description = "File with your login. Safer than --auth, because other users can see command lines.")
    private @Nullable String authFile;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    /**
     * Returns the settings of a client.
     *
     * @param cell the cell in the name of the lock; null if it has none
     * @throws IllegalArgumentException if an address is invalid; the message is for the user
     */
    LockClientSettings settings(String command, @Nullable String cell) {
        silence();
        if (connectSeconds < 0 || Double.isNaN(connectSeconds)) {
            throw new IllegalArgumentException("--connect-timeout must not be negative");
        }
        LockClientSettings settings = LockClientSettings.of(servers(cell))
                .withLabel(host() + " pid " + ProcessHandle.current().pid() + " "
                        + command.substring(0, Math.min(LABEL_CHARS, command.length())))
                .withConnectTimeout(Duration.ofNanos((long) (connectSeconds * 1e9)))
                .withTls(tls.forLocks());
        List<Auth> logins = logins();
        if (logins.size() > 1 || (logins.isEmpty() && authFile != null)) {
            throw new IllegalArgumentException(
                    "the lock service takes one login, but --auth and --auth-file have " + logins.size());
        }
        return logins.isEmpty() ? settings : settings.withAuth(logins.get(0));
    }

    private List<Auth> logins() {
        String typed = auth == null && authFile == null ? System.getenv("SYNOD_LOCKS_AUTH") : auth;
        try {
            return ConnectionOptions.credentials(typed == null ? List.of() : List.of(typed), authFile);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read --auth-file: " + e, e);
        }
    }

    /** Netty and gRPC log their details by default. The commands report errors themselves. */
    static void silence() {
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        LOGGERS.setLevel(Level.OFF);
    }

    private String servers(@Nullable String cell) {
        String named = locks == null ? System.getenv("SYNOD_LOCKS") : locks;
        if (named != null && !named.isBlank()) {
            return named;
        }
        return cell == null ? beside(System.getenv("SYNOD_SERVER")) : "dns:" + cell;
    }

    /** Returns the usual lock ports of servers with these client ports. */
    static String beside(@Nullable String zookeeper) {
        if (zookeeper == null || zookeeper.isBlank()) {
            return DEFAULT_SERVERS;
        }
        List<Servers.Address> all = Servers.parse(zookeeper).all().stream()
                .map(server -> new Servers.Address(server.host(), server.port() + DISTANCE))
                .toList();
        return new Servers(all).toString();
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "unknown host";
        }
    }
}
