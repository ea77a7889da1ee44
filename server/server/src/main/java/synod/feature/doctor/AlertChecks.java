package synod.feature.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.feature.FiringAlert;

/** Makes a finding of each alert, so that a report is never clean while one fires. Missing servers are the subject of {@link AvailabilityChecks}. */
final class AlertChecks {
    private static final Set<FindingKind> LIMITS = Set.of(FindingKind.NEAR_LIMIT, FindingKind.LIMIT_REACHED);
    private static final Set<FindingKind> SPACE = Set.of(FindingKind.LOW_SPACE, FindingKind.NO_SPACE);
    private static final Set<FindingKind> EXPIRY =
            Set.of(FindingKind.CERTIFICATE_ENDS_SOON, FindingKind.CERTIFICATE_NOT_VALID);

    /** The findings that say the same as an alert, with more detail. */
    private static final Map<String, Set<FindingKind>> SAME = Map.ofEntries(
            Map.entry("Behind", Set.of(FindingKind.DEGRADED)),
            Map.entry("Diverged", Set.of(FindingKind.DIVERGED)),
            Map.entry("DataQuarantined", Set.of(FindingKind.DATA_SET_ASIDE)),
            Map.entry("BackupOld", Set.of(FindingKind.BACKUP_FAILS)),
            Map.entry("WritesRefused", Set.of(FindingKind.NO_SPACE, FindingKind.WRITES_STOPPED)),
            Map.entry("DiskFilling", SPACE),
            Map.entry("DataNearLimit", LIMITS),
            Map.entry("DataFull", LIMITS),
            Map.entry("ClientsNearLimit", LIMITS),
            Map.entry("QuotaNearLimit", Set.of(FindingKind.QUOTA_NEAR_LIMIT)),
            Map.entry("CertificateEnds", EXPIRY),
            Map.entry("CertificateEndsSoon", EXPIRY));

    private AlertChecks() {}

    /**
     * Returns a report with the alerts that it lacks.
     *
     * @param backupFailure the reason why the last scheduled backup has failed, or null
     */
    static DoctorReport complete(DoctorReport report, List<FiringAlert> alerts, @Nullable Object backupFailure) {
        List<DoctorFinding> all = new ArrayList<>(report.findings());
        if (backupFailure != null) {
            all.add(FindingKind.BACKUP_FAILS.of(
                    "The last scheduled backup has failed: " + backupFailure + ".",
                    "Remove the cause. The leader tries again within 10 minutes."));
        }
        List<FindingKind> found = all.stream().map(DoctorFinding::kind).toList();
        for (FiringAlert alert : alerts) {
            if (SAME.getOrDefault(alert.name(), Set.of()).stream().noneMatch(found::contains)) {
                FindingKind kind = alert.isCritical() ? FindingKind.CRITICAL_ALERT : FindingKind.ALERT;
                all.add(kind.of(alert.name() + ": " + alert.text(), alert.advice()));
            }
        }
        return report.plus(new DoctorReport(List.of(CheckArea.ALERTS), all));
    }
}
