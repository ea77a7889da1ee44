package synod.server;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.feature.audit.AuditSettings;
import synod.kernel.HostPort;
import synod.server.PropertiesText.Entry;
import synod.server.http.AdminSettings;
import synod.server.http.TokenFile;

/** Reader for the configuration keys of the HTTP server, {@code admin.}. */
final class AdminKeys {
    private static final int DEFAULT_BACKUP_MINUTES = 24 * 60;
    private static final int DEFAULT_BACKUPS = 7;

    private final ConfigurationValues values;

    AdminKeys(ConfigurationValues values) {
        this.values = values;
    }

    /** Returns the settings; null if the HTTP server is disabled. */
    @Nullable
    AdminSettings settings() {
        boolean isOn = values.flag("admin.enableServer", true);
        int port = values.exactNumber("admin.serverPort", AdminSettings.DEFAULT_PORT, 0, 0xffff);
        int idle = values.number("admin.idleTimeout", AdminSettings.DEFAULT_IDLE_MILLIS, 1, Integer.MAX_VALUE);
        String host = values.text("admin.serverAddress", "0.0.0.0");
        String root = values.text("admin.commandURL", AdminSettings.DEFAULT_ROOT);
        boolean givesSnapshots = values.flag("admin.snapshot.enabled", true);
        int interval = values.number(
                "admin.rateLimiterIntervalInMS", AdminSettings.DEFAULT_SNAPSHOT_INTERVAL_MILLIS, 0, Integer.MAX_VALUE);
        if (!root.matches("(/[A-Za-z0-9._~-]+)+")) {
            values.problem(
                    "admin.commandURL must be a path such as " + AdminSettings.DEFAULT_ROOT + ", not \"" + root + "\"");
            return null;
        }
        if (!isOn) {
            for (String key : List.of(
                    "admin.serverPort",
                    "admin.idleTimeout",
                    "admin.serverAddress",
                    "admin.commandURL",
                    "admin.snapshot.enabled",
                    "admin.rateLimiterIntervalInMS")) {
                Entry entry = values.find(key);
                if (entry != null) {
                    values.warn(key + " has no effect: admin.enableServer is false");
                }
            }
            return null;
        }
        return new AdminSettings(
                new HostPort("0.0.0.0".equals(host) ? "" : host, port), root, idle, givesSnapshots, interval);
    }

    /** Returns the rules for callers. */
    AdminAccess access(Path dataDirectory) {
        String tokens = values.text("synod.admin.tokens", "");
        Readers open = values.choice("synod.admin.open", Readers.ALL, Readers.class);
        Path file = dataDirectory.resolve(TokenFile.NAME);
        try {
            file = tokens.isEmpty() ? file : Path.of(tokens).toAbsolutePath();
        } catch (InvalidPathException e) {
            values.problem("synod.admin.tokens=" + tokens + " is not a valid path: " + e.getReason());
        }
        return new AdminAccess(
                file,
                open == Readers.ALL,
                LockSettings.ports(values, "synod.admin.serverPorts"),
                values.flag("synod.admin.console", true),
                againstRootOwners(open));
    }

    private @Nullable String againstRootOwners(Readers open) {
        // ZooKeeper gives no snapshots without this key, so the root's ACL must not give any after a move to Synod.
        String key = "serializeLastProcessedZxid.enabled";
        if (!values.flag(key, true)) {
            return key + "=false";
        }
        return open == Readers.ALL ? null : "synod.admin.open=health";
    }

    /** The pages that need no login. */
    private enum Readers {
        /** Health, metrics and ZooKeeper's reading commands. */
        ALL,
        /** Health only. */
        HEALTH
    }

    /** Returns true if a server alone may import the data of ZooKeeper in its folder. */
    boolean importsData() {
        return values.choice("synod.import", Import.NO, Import.class) == Import.AUTO;
    }

    /** Handling of ZooKeeper's data at the first start. */
    private enum Import {
        /** The server does not start. */
        NO,
        /** The server imports the data. */
        AUTO
    }

    /** Returns the settings of scheduled backups; null if there are none. */
    @Nullable
    BackupSettings backups() {
        String folder = values.text("synod.backup.dir", "");
        int every = values.number("synod.backup.everyMinutes", DEFAULT_BACKUP_MINUTES, 1, Integer.MAX_VALUE);
        int keep = values.number("synod.backup.keep", DEFAULT_BACKUPS, 1, Integer.MAX_VALUE);
        int keepDays = values.number("synod.backup.keepDays", 0, 0, Integer.MAX_VALUE);
        if (folder.isEmpty()) {
            for (String key : List.of("synod.backup.everyMinutes", "synod.backup.keep", "synod.backup.keepDays")) {
                if (values.find(key) != null) {
                    values.warn(key + " has no effect without synod.backup.dir");
                }
            }
            return null;
        }
        try {
            return new BackupSettings(
                    Path.of(folder).toAbsolutePath(), TimeUnit.MINUTES.toMillis(every), keep, keepDays);
        } catch (InvalidPathException e) {
            values.problem("synod.backup.dir=" + folder + " is not a valid path: " + e.getReason());
            return null;
        }
    }

    /** Returns the settings of the audit log; null if there is none. */
    @Nullable
    AuditSettings audit() {
        boolean isOn = values.flag("audit.enable", false);
        AuditSettings.Format format =
                values.choice("synod.audit.format", AuditSettings.Format.TEXT, AuditSettings.Format.class);
        AuditSettings.WhenFull whenFull =
                values.choice("synod.audit.onFull", AuditSettings.WhenFull.DROP, AuditSettings.WhenFull.class);
        String file = values.text("synod.audit.file", "");
        if (!isOn) {
            for (String key : List.of("synod.audit.format", "synod.audit.onFull", "synod.audit.file")) {
                if (values.find(key) != null) {
                    values.warn(key + " has no effect: audit.enable is false");
                }
            }
            return null;
        }
        try {
            return new AuditSettings(file.isEmpty() ? null : Path.of(file).toAbsolutePath(), format, whenFull);
        } catch (InvalidPathException e) {
            values.problem("synod.audit.file=" + file + " is not a valid path: " + e.getReason());
            return null;
        }
    }
}
