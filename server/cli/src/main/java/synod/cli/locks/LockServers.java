package synod.cli.locks;

import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminLogin;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.Durations;
import synod.cli.client.OptionDefaults;
import synod.cli.client.ServerOption;
import synod.cli.client.ServerPorts;
import synod.cli.client.TlsOptions;
import synod.client.Auth;
import synod.client.Servers;
import synod.client.lock.LockClientSettings;

/** Options for the connection to the lock service. */
final class LockServers {
    /** The distance from the client port to the lock port, if the server does not name that port. */
    private static final int DISTANCE = 100;

    private static final int CONNECT_MILLIS = 15_000;

    /** The part of the command that fits into the label of a session. */
    private static final int LABEL_CHARS = 56;

    /** This reference keeps the level, because Java's loggers can be collected. */
    private static final Logger LOGGERS = Logger.getLogger("");

    /** The servers have no lock service. */
    static final class NoLockPortException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        NoLockPortException(Servers clientPorts) {
            super("there is no lock port at " + clientPorts
                    + ". Set synod.locks.port in zoo.cfg, or name the port with --locks");
        }
    }

    @Option(
            names = "--locks",
            paramLabel = "SERVERS",
            description = "Lock ports as HOST:PORT[,...], or dns:CELL, or dns://DNS_SERVER/CELL."
                    + " Default: SYNOD_LOCKS, or the lock ports of --server.")
    private @Nullable String locks;

    @Mixin
    private ServerOption ensemble = new ServerOption();

    @Option(
            names = "--connect-timeout",
            paramLabel = Durations.LABEL,
            converter = Durations.Seconds.class,
            description =
                    "Timeout for finding the lock service's master. Default: --reply-timeout, SYNOD_CONNECT_TIMEOUT, or 15s."
                            + Durations.BARE_SECONDS)
    private @Nullable Double connectSeconds;

    @Option(
            names = "--auth",
            paramLabel = "SCHEME:DATA",
            description = "Credentials: digest:USER:PASSWORD, sasl:USER:PASSWORD, or sasl: for Kerberos."
                    + " Default: SYNOD_LOCKS_AUTH.")
    private @Nullable String auth;

    @Option(
            names = "--auth-file",
            paramLabel = "FILE",
            description = "Credentials file. Safer than --auth, because other users can see command lines."
                    + " Default: SYNOD_AUTH_FILE.")
    private @Nullable String authFile;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    /** The logins are read only once, because their file can be a pipe. */
    private @Nullable List<String> readLogins;

    /**
     * Returns the settings of a client.
     *
     * @param cell the cell in the name of the lock; null if it has none
     * @throws IllegalArgumentException if an address is invalid; the message is for the user
     */
    LockClientSettings settings(String command, @Nullable String cell) {
        return settings(command, cell, ProcessHandle.current().pid());
    }

    Duration connectTimeout() {
        if (connectSeconds != null) {
            return Duration.ofNanos((long) (connectSeconds * 1e9));
        }
        Integer usual = ensemble.givenReplyMillis() == null ? OptionDefaults.millis("SYNOD_CONNECT_TIMEOUT") : null;
        return Duration.ofMillis(usual == null ? ensemble.replyMillis(CONNECT_MILLIS) : usual);
    }

    /** Returns the chroot of the connect string; empty for none. */
    String chroot() {
        return ensemble.chroot();
    }

    /** Returns the settings of a client whose label names this process. */
    LockClientSettings settings(String command, @Nullable String cell, long pid) {
        silence();
        if (connectSeconds != null && !(connectSeconds >= 0)) {
            throw new IllegalArgumentException("--connect-timeout must not be negative");
        }
        LockClientSettings settings = LockClientSettings.of(servers(cell))
                .withLabel(host() + " pid " + pid + " " + command.substring(0, Math.min(LABEL_CHARS, command.length())))
                .withConnectTimeout(connectTimeout())
                .withTls(tls.forLocks());
        List<String> lines = logins();
        List<Auth> logins = ConnectionOptions.credentials(lines);
        if (logins.size() > 1 || (lines.isEmpty() && authFile != null)) {
            throw new IllegalArgumentException(
                    "the lock service takes one login, but --auth and --auth-file have " + logins.size());
        }
        return logins.isEmpty() ? settings : settings.withAuth(logins.get(0));
    }

    /**
     * Returns a client for the admin port of the same ensemble.
     *
     * @param address the port; null to find it
     * @throws AdminException if it is unknown
     */
    AdminClient admin(@Nullable String address) {
        if (address == null
                && namedLocks() != null
                && !ensemble.isNamed()
                && ensemble.defaultAdminPorts().isEmpty()) {
            throw new AdminException(
                    AdminException.USAGE, "lock ports do not name the admin port: add --server or --admin");
        }
        try {
            return AdminLogin.client(
                    ConnectionOptions.of(ensemble, tls, auth == null && authFile == null ? List.of() : logins()),
                    address);
        } catch (IOException e) {
            throw new AdminException(AdminException.USAGE, "cannot read SYNOD_AUTH_FILE: " + e);
        }
    }

    private @Nullable String namedLocks() {
        String named = locks == null && !ensemble.isGiven() ? OptionDefaults.text("SYNOD_LOCKS") : locks;
        return named == null || named.isBlank() ? null : named;
    }

    private List<String> logins() {
        String typed = auth == null && authFile == null ? OptionDefaults.text("SYNOD_LOCKS_AUTH") : auth;
        try {
            if (readLogins == null) {
                readLogins = ConnectionOptions.logins(typed == null ? List.of() : List.of(typed), authFile);
            }
            return readLogins;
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
        String named = namedLocks();
        if (named != null) {
            return named;
        }
        if (cell != null && !ensemble.isGiven()) {
            return "dns:" + cell;
        }
        String refusal = ensemble.chrootRefusal("the lock service");
        if (refusal != null) {
            throw new IllegalArgumentException(refusal);
        }
        return beside(ensemble.servers());
    }

    /** Returns the lock ports of servers with these client ports. It asks all at once, so that a dead one delays it only once. */
    String beside(Servers clientPorts) {
        // Report a wrong store from this thread.
        tls.transport();
        int millis = (int) Math.max(
                1,
                Math.min(
                        ensemble.replyMillis(ConnectionOptions.REPLY_TIMEOUT_MILLIS),
                        connectTimeout().toMillis()));
        List<CompletableFuture<Integer>> ports = clientPorts.all().stream()
                .map(server -> CompletableFuture.supplyAsync(
                        () -> lockPort(server, millis), task -> new Thread(task, "synod-ports").start()))
                .toList();
        List<String> found = new ArrayList<>();
        for (int i = 0; i < ports.size(); i++) {
            int port = ports.get(i).join();
            if (port != ServerPorts.NONE) {
                found.add(new Servers.Address(clientPorts.all().get(i).host(), port).toString());
            }
        }
        if (found.isEmpty()) {
            throw new NoLockPortException(clientPorts);
        }
        return String.join(",", found);
    }

    private int lockPort(Servers.Address server, int millis) {
        int usual = server.port() + DISTANCE;
        try {
            ServerPorts ports = ServerPorts.ask(server, tls, millis);
            return ports == null || ports.clientPort() != server.port() ? usual : ports.lockPort();
        } catch (IOException e) {
            // The server can be back before the client of the lock service gives up. That client reports the failure.
            return usual;
        }
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "unknown host";
        }
    }
}
