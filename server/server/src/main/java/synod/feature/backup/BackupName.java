package synod.feature.backup;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Name of a backup file: {@code synod-ENSEMBLE-ZXID-TIME.backup}. Names of one ensemble sort by zxid.
 *
 * @param ensemble the id of the ensemble; 0 for a server alone that has none
 * @param zxid the last change in the backup
 * @param timeMillis the time of the backup, in milliseconds since 1970
 */
public record BackupName(long ensemble, long zxid, long timeMillis) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern NAME =
            Pattern.compile("synod-([0-9a-f]{16})-([0-9a-f]{16})-([0-9]{8}T[0-9]{6}Z)\\.backup");

    /** Returns the parts of a file name, or null if it is not the name of a backup. */
    public static @Nullable BackupName parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return null;
        }
        try {
            return new BackupName(
                    Long.parseUnsignedLong(parts.group(1), 16),
                    Long.parseUnsignedLong(parts.group(2), 16),
                    Instant.from(TIME.parse(parts.group(3))).toEpochMilli());
        } catch (DateTimeParseException e) {
            return null;
        }
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "synod-%016x-%016x-%s.backup",
                ensemble,
                zxid,
                TIME.format(Instant.ofEpochMilli(timeMillis)));
    }
}
