package synod.feature.backup;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.server.config.ConfigurationValues;
import synod.server.config.Key;
import synod.server.config.KeyGroup;

/** The configuration keys of scheduled backups. */
public final class BackupKeys {
    private static final Key<String> FOLDER = Key.text("synod.backup.dir", "", "directory for scheduled backups");
    private static final Key<Integer> EVERY =
            Key.number("synod.backup.everyMinutes", 24 * 60, 1, "time between two backups");
    private static final Key<Integer> KEEP =
            Key.number("synod.backup.keep", 7, 1, "number of backups that stay in the directory");
    private static final Key<Integer> KEEP_DAYS = Key.number(
            "synod.backup.keepDays", 0, 0, "deletes up to two older backups after each new one; 0: no limit");

    /** The keys. They give no settings if there are no scheduled backups. */
    public static final KeyGroup<BackupSettings> GROUP =
            new KeyGroup<>(List.of(FOLDER, EVERY, KEEP, KEEP_DAYS), (values, basics) -> read(values));

    private BackupKeys() {}

    private static @Nullable BackupSettings read(ConfigurationValues values) {
        String folder = values.get(FOLDER);
        int every = values.get(EVERY);
        int keep = values.get(KEEP);
        int keepDays = values.get(KEEP_DAYS);
        if (folder.isEmpty()) {
            values.warnIfGiven(List.of(EVERY, KEEP, KEEP_DAYS), "has no effect without " + FOLDER);
        }
        Path path = values.path(FOLDER, folder);
        return path == null ? null : new BackupSettings(path, TimeUnit.MINUTES.toMillis(every), keep, keepDays);
    }
}
