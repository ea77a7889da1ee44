package synod.feature.backup;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.feature.AdminPort;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.Need;
import synod.feature.OpenFeature;
import synod.feature.Overview;
import synod.replica.Capability;
import synod.server.config.KeyGroup;
import synod.server.data.Upkeep;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricsSink;

/** Backups: the download of a snapshot, the schedule, and the list of its files. */
public final class BackupFeature implements Feature {
    private static final Metric BACKUP_LAST_SUCCESS_SECONDS =
            Metric.of("synod_backup_last_success_seconds", "Time of the last scheduled backup, in seconds since 1970");
    private static final Metric BACKUP_FAILURES = Metric.of("synod_backup_failures_total", "Failed scheduled backups");
    private static final int WAITING_READS = 4;

    @Override
    public KeyGroup<?> keys() {
        return BackupKeys.GROUP;
    }

    @Override
    public List<Need> needs() {
        return List.of(new Need.OfRoutes(Capability.SERVICES, List.of("snapshot"), BackupCommands::unsupported));
    }

    @Override
    public List<Metric> metrics() {
        return List.of(BACKUP_LAST_SUCCESS_SECONDS, BACKUP_FAILURES);
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        BackupSettings settings = context.configuration().find(BackupKeys.GROUP);
        if (settings != null) {
            Upkeep upkeep = context.upkeep();
            BackupSchedule schedule = new BackupSchedule(settings, context.node(), context.sockets(), upkeep.disks());
            upkeep.follow(schedule);
            context.overview().offer(Overview.Fact.BACKUP_FAILURE, schedule::failure);
        }
        return new Open(context, settings == null ? null : settings.folder());
    }

    /** @param folder the folder of the scheduled backups; null if there are none */
    private record Open(FeatureContext context, @Nullable Path folder) implements OpenFeature {
        @Override
        public List<Route> routes(AdminPort port) {
            BackupRoute files =
                    new BackupRoute(folder, context.node(), port.api().thread("synod-backup-checks", WAITING_READS));
            List<Route> all = new ArrayList<>(
                    new BackupCommands(context.configuration(), context.node(), context.sockets()).all());
            all.add(Route.of(
                            "/api/v1/backups/ limit=100 member=1",
                            RouteRole.LOGIN,
                            "Lists the scheduled backups, or verifies the one after the prefix",
                            port.api().ofMember(files::answer))
                    .needs(
                            RouteRole.OPERATOR,
                            request -> !BackupRoute.nameIn(request.rest()).isEmpty())
                    .forDiagnosis());
            return all;
        }

        @Override
        public void metrics(MetricsSink sink) {
            if (folder != null) {
                sink.one(BACKUP_FAILURES, context.upkeep().backupFailures());
                long lastMillis = context.upkeep().lastBackupMillis();
                if (lastMillis > 0) {
                    sink.one(BACKUP_LAST_SUCCESS_SECONDS, lastMillis / 1000);
                }
            }
        }
    }
}
