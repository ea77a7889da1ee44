package synod.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.client.tls.TlsConfigurationException;
import synod.server.config.ConfigurationException;
import synod.server.config.MetricsSettings;
import synod.server.config.PortClashes;
import synod.server.config.ServerConfiguration;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.security.AdminPortTls;
import synod.server.security.ClientPortTls;
import synod.server.security.PeerPortTls;
import synod.server.security.SaslConfigurationException;
import synod.server.security.SaslLogins;
import synod.server.security.SaslSettings;
import synod.server.security.Tls;
import synod.server.security.TlsSettings;

/**
 * Takes the steps of a start that need no port and no data, and collects their refusals. It runs in a process of its own, because
 * the result depends on the heap, the system properties and the working directory of the server.
 */
public final class SettingsTrial {
    /** The start of a line that has no refusal, but says what the trial cannot judge. */
    public static final String UNKNOWN = "unknown: ";

    /** The start of a line about a setting with which the server starts, but does not do all that it says. */
    public static final String WARNING = "warning: ";

    /** The trial loads fewer classes than a server, so it also passes in a heap in which no server starts. */
    private static final long SMALLEST_HEAP_MIB = 24;

    private final List<String> refusals = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private SettingsTrial() {}

    /**
     * Writes one line for each refusal into a file, which exists only after a complete trial. The standard output would not do:
     * with their debug options, Java's login modules print keys there.
     *
     * @param args the path of {@code zoo.cfg}, that of the result, and whether the server runs as this user
     */
    public static void main(String[] args) throws IOException {
        Libraries.settle();
        Logs.installForCommand();
        SettingsTrial trial = new SettingsTrial();
        trial.attempt(() -> {
            ServerConfiguration configuration = Main.read(List.of(args[0]));
            trial.rehearse(configuration);
            trial.checkHeap();
            if (!Boolean.parseBoolean(args[2])) {
                trial.checkUser(configuration.dataDirectory());
                trial.checkUser(configuration.journalDirectory());
            }
        });
        Files.write(
                Path.of(args[1]),
                Stream.concat(trial.refusals.stream(), trial.warnings.stream())
                        // The reader lists its problems below the name of the file.
                        .flatMap(String::lines)
                        .filter(line -> !line.equals(args[0] + ":"))
                        .map(line -> line.startsWith(args[0] + ": ") ? line.substring(args[0].length() + 1) : line)
                        .map(String::strip)
                        .distinct()
                        .toList());
    }

    /** A start ends at its first refusal, so the independent steps also run alone. */
    private void rehearse(ServerConfiguration configuration) {
        attempt(() -> Server.checkSettings(configuration));
        refusals.addAll(PortClashes.of(configuration));
        attempt(DataPaths.of(configuration)::requireDirectories);
        ClientPortTls clients = configuration.clientTls();
        openStores(clients == null ? null : clients.settings());
        PeerPortTls peers = configuration.quorumTls();
        openStores(peers == null ? null : peers.settings());
        MetricsSettings metrics = configuration.metrics();
        openStoresOf(configuration.adminTls());
        openStoresOf(metrics == null ? null : metrics.tls());
        SaslSettings sasl = configuration.sasl();
        if (sasl != null) {
            attempt(() -> SaslLogins.open(sasl));
        }
        attempt(() -> new PeerProtection(configuration, Runnable::run).close());
        if (refusals.isEmpty()) {
            attempt(() -> Server.rehearse(configuration));
        }
    }

    private void checkHeap() {
        long mib = Runtime.getRuntime().maxMemory() >> 20;
        if (mib < SMALLEST_HEAP_MIB) {
            refusals.add(UNKNOWN + "whether the server starts with a heap of " + mib + " MiB. Raise -Xmx to at least "
                    + SMALLEST_HEAP_MIB + "m");
        }
    }

    /** Without a running server, only its directories show which user it needs. */
    private void checkUser(Path directory) {
        if (!Files.isDirectory(directory)) {
            return;
        }
        if (!Files.isWritable(directory)) {
            refusals.add("this user may not write to " + directory + ": run the server and this check as its owner");
            return;
        }
        try {
            String owner = Files.getOwner(directory).getName();
            if ("root".equals(System.getProperty("user.name")) && !owner.equals("root")) {
                refusals.add(UNKNOWN + "whether the server may read its files, because the data belongs to " + owner
                        + ". Repeat this command as that user");
            }
        } catch (IOException e) {
            refusals.add(UNKNOWN + "the owner of " + directory + ", because it cannot be read");
        }
    }

    private void openStoresOf(@Nullable AdminPortTls port) {
        openStores(port == null ? null : port.settings());
    }

    private void openStores(@Nullable TlsSettings settings) {
        if (settings != null) {
            attempt(() -> Tls.open(settings, Runnable::run).warnings().forEach(line -> warnings.add(WARNING + line)));
        }
    }

    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (ConfigurationException
                | TlsConfigurationException
                | SaslConfigurationException
                | DataFolderException e) {
            refusals.add(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            // Only the messages of the types above are known to have no secrets.
            refusals.add("the start fails with " + e.getClass().getName());
        }
    }
}
