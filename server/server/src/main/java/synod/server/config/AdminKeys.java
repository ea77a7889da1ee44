package synod.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;

/** The configuration keys of the HTTP server, {@code admin.}. */
final class AdminKeys {
    static final String SNAPSHOTS_NAME = "admin.snapshot.enabled";

    private static final Key<Boolean> ENABLED = Key.flag("admin.enableServer", true, "opens the admin port");
    private static final Key<Integer> PORT =
            Key.port("admin.serverPort", AdminSettings.DEFAULT_PORT, "number of the admin port");
    private static final Key<String> ADDRESS =
            Key.text("admin.serverAddress", "0.0.0.0", "address of that port").defaultIs("all addresses");
    private static final Key<String> ROOT =
            Key.text("admin.commandURL", AdminSettings.DEFAULT_ROOT, "path of the HTTP commands");
    private static final Key<Integer> IDLE = Key.number(
            "admin.idleTimeout",
            AdminSettings.DEFAULT_IDLE_MILLIS,
            1,
            "closes an idle connection after this time. The server also closes each connection after its first"
                    + " reply, and a full port closes its oldest idle one");
    private static final Key<Boolean> SNAPSHOTS = Key.flag(
            SNAPSHOTS_NAME,
            true,
            "enables the command `snapshot`. An explicit `true` also allows it to the owner of the root, as in ZooKeeper");
    private static final Key<Integer> SNAPSHOT_INTERVAL = Key.number(
            "admin.rateLimiterIntervalInMS",
            AdminSettings.DEFAULT_SNAPSHOT_INTERVAL_MILLIS,
            0,
            "minimum time between two snapshots");
    private static final Key<Boolean> LAST_ZXID = Key.flag(
            "serializeLastProcessedZxid.enabled",
            true,
            "`false`: the root's ACL does not allow `snapshot`, which ZooKeeper refuses with this value");
    private static final Key<String> TOKENS = Key.text("synod.admin.tokens", "", "file with the tokens for this port")
            .defaultIs("dataDir/" + AdminAccess.TOKEN_FILE);
    private static final Key<Readers> OPEN = Key.choice(
            "synod.admin.open",
            Readers.ALL,
            "`health`: requires a token for all endpoints except health checks, including the metrics port");
    private static final Key<Map<Integer, Integer>> SERVER_PORTS = Key.serverPorts(
            "synod.admin.serverPorts",
            "admin ports of other members, as in `1:8081,2:8082`. Needed only with ZAB or port mapping");

    static final List<Key<?>> KEYS = List.of(
            ENABLED, PORT, ADDRESS, ROOT, IDLE, SNAPSHOTS, SNAPSHOT_INTERVAL, LAST_ZXID, TOKENS, OPEN, SERVER_PORTS);

    private final ConfigurationValues values;

    AdminKeys(ConfigurationValues values) {
        this.values = values;
    }

    static boolean isEnabled(ConfigurationValues values) {
        return values.get(ENABLED, !ReleaseDefaults.areNew(values));
    }

    /** Returns the settings; null if the HTTP server is disabled. */
    @Nullable
    AdminSettings settings() {
        boolean isOn = isEnabled(values);
        int port = values.get(PORT);
        int idle = values.get(IDLE);
        String host = values.get(ADDRESS);
        String root = values.get(ROOT);
        boolean givesSnapshots = values.get(SNAPSHOTS);
        int interval = values.get(SNAPSHOT_INTERVAL);
        if (!root.matches("(/[A-Za-z0-9._~-]+)+")) {
            values.problem(
                    "admin.commandURL must be a path such as " + AdminSettings.DEFAULT_ROOT + ", not \"" + root + "\"");
            return null;
        }
        if (!isOn) {
            values.warnIfGiven(
                    List.of(PORT, IDLE, ADDRESS, ROOT, SNAPSHOTS, SNAPSHOT_INTERVAL),
                    "has no effect: " + ENABLED + " is false");
            return null;
        }
        return new AdminSettings(
                new HostPort("0.0.0.0".equals(host) ? "" : host, port), root, idle, givesSnapshots, interval);
    }

    /** Returns the rules for callers. */
    AdminAccess access(Path dataDirectory) {
        Readers open = values.get(OPEN);
        Path tokens = values.path(TOKENS, values.get(TOKENS));
        return new AdminAccess(
                tokens == null ? dataDirectory.resolve(AdminAccess.TOKEN_FILE) : tokens,
                open == Readers.ALL,
                values.get(SERVER_PORTS),
                againstRootOwners(open));
    }

    private @Nullable String againstRootOwners(Readers open) {
        // ZooKeeper gives no snapshots without this key, so the root's ACL must not give any after a move to Synod.
        if (!values.get(LAST_ZXID)) {
            return LAST_ZXID + "=false";
        }
        return open == Readers.ALL ? null : OPEN + "=health";
    }

    /** The pages that need no login. */
    private enum Readers {
        /** Health, metrics and ZooKeeper's reading commands. */
        ALL,
        /** Health only. */
        HEALTH
    }
}
