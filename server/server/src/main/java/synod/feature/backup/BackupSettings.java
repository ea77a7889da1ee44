package synod.feature.backup;

import java.nio.file.Path;

/**
 * Settings of scheduled backups.
 *
 * @param folder the folder for the backups, on this server or on a shared disk
 * @param everyMillis the time between two backups
 * @param keep the number of backups to keep
 * @param keepDays backups that are older are deleted; 0 for no limit
 */
public record BackupSettings(Path folder, long everyMillis, int keep, int keepDays) {}
