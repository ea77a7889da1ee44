package synod.feature.audit;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.server.config.ConfigurationValues;
import synod.server.config.Key;
import synod.server.config.KeyGroup;

/** The configuration keys of the audit log. */
public final class AuditKeys {
    private static final Key<Boolean> ENABLED = Key.flag("audit.enable", false, "enables the audit log");
    private static final Key<String> FILE = Key.text(
                    "synod.audit.file",
                    "",
                    "log file, rotated to `FILE.1` at 100 MiB. It and nine old files take at most an eighth of the"
                            + " volume")
            .defaultIs("ZooKeeper's audit logger, or standard output");
    private static final Key<AuditSettings.Format> FORMAT =
            Key.choice("synod.audit.format", AuditSettings.Format.TEXT, "`json`: one JSON object per line");
    private static final Key<AuditSettings.WhenFull> ON_FULL = Key.choice(
            "synod.audit.onFull",
            AuditSettings.WhenFull.DROP,
            "if logging falls behind, `drop` discards lines (`synod_audit_dropped_total`), while `refuse`"
                    + " rejects writes of znodes with SystemError, so that none goes unaudited");

    /** The keys. They give no settings if there is no audit log. */
    public static final KeyGroup<AuditSettings> GROUP =
            new KeyGroup<>(List.of(ENABLED, FILE, FORMAT, ON_FULL), (values, basics) -> read(values));

    private AuditKeys() {}

    private static @Nullable AuditSettings read(ConfigurationValues values) {
        boolean isOn = values.get(ENABLED);
        AuditSettings.Format format = values.get(FORMAT);
        AuditSettings.WhenFull whenFull = values.get(ON_FULL);
        String file = values.get(FILE);
        if (!isOn) {
            values.warnIfGiven(List.of(FORMAT, ON_FULL, FILE), "has no effect: " + ENABLED + " is false");
            return null;
        }
        return new AuditSettings(values.path(FILE, file), format, whenFull);
    }
}
