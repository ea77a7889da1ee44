package synod.feature.doctor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Result of checks.
 *
 * @param checked the areas whose checks have run
 * @param findings the mistakes, errors first, and then by their harm
 */
public record DoctorReport(List<CheckArea> checked, List<DoctorFinding> findings) {
    /** The report before any check. */
    public static final DoctorReport EMPTY = new DoctorReport(List.of(), List.of());

    public DoctorReport {
        checked = checked.stream().distinct().sorted().toList();
        boolean failsHandshakes = findings.stream().map(DoctorFinding::kind).anyMatch(DoctorReport::failsHandshakes);
        findings = findings.stream()
                .map(finding -> failsHandshakes ? afterCertificates(finding) : finding)
                .distinct()
                .sorted(Comparator.comparing(
                                (DoctorFinding finding) -> !finding.kind().isError())
                        .thenComparing(finding -> finding.kind().harm())
                        .thenComparing(DoctorFinding::kind))
                .toList();
    }

    private static boolean failsHandshakes(FindingKind kind) {
        return kind.area() == CheckArea.TLS && kind != FindingKind.CERTIFICATE_ENDS_SOON;
    }

    /** A server cannot tell a voter that it refuses from one that is down, so its own advice would be to start them. */
    private static DoctorFinding afterCertificates(DoctorFinding finding) {
        boolean missesVoters = (finding.kind() == FindingKind.NO_QUORUM || finding.kind() == FindingKind.NOT_SERVING)
                && finding.advice().startsWith("Start ");
        return missesVoters
                ? new DoctorFinding(
                        finding.kind(),
                        finding.server(),
                        finding.problem(),
                        "Fix the certificates in this report first: the voters may be running, and refusing each other.",
                        finding.fix())
                : finding;
    }

    /** Returns a report with the content of both. */
    public DoctorReport plus(DoctorReport other) {
        List<CheckArea> areas = new ArrayList<>(checked);
        areas.addAll(other.checked);
        List<DoctorFinding> all = new ArrayList<>(findings);
        all.addAll(other.findings);
        return new DoctorReport(areas, all);
    }

    /** Returns 0 without findings, 1 with only warnings, and 2 with an error. */
    public int exitCode() {
        if (findings.isEmpty()) {
            return 0;
        }
        return findings.get(0).kind().isError() ? 2 : 1;
    }

    /** Returns the fields for JSON. */
    public Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("status", List.of("ok", "warning", "error").get(exitCode()));
        fields.put("checked", checked.stream().map(CheckArea::id).toList());
        fields.put("findings", findings.stream().map(DoctorFinding::fields).toList());
        return fields;
    }
}
