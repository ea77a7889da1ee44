package synod.server;

import java.util.List;
import synod.feature.audit.AuditKeys;
import synod.feature.backup.BackupKeys;
import synod.feature.console.ConsoleKeys;
import synod.feature.doctor.DoctorKeys;
import synod.feature.flow.FlowKeys;
import synod.feature.locks.LockKeys;
import synod.feature.members.MemberKeys;
import synod.feature.migration.MigrationKeys;
import synod.feature.mirror.MirrorKeys;
import synod.server.config.KeyGroup;
import synod.server.config.ZooConfig;

/** The list of the features of a server. */
public final class Features {
    private Features() {}

    /** Returns the configuration keys of all features. */
    public static List<KeyGroup<?>> keys() {
        return List.of(
                AuditKeys.GROUP,
                BackupKeys.GROUP,
                ConsoleKeys.GROUP,
                DoctorKeys.GROUP,
                FlowKeys.GROUP,
                LockKeys.GROUP,
                MemberKeys.GROUP,
                MigrationKeys.GROUP,
                MirrorKeys.GROUP);
    }

    /** Returns the reader for the configuration of a server with all features. */
    public static ZooConfig parser() {
        return new ZooConfig(keys());
    }
}
