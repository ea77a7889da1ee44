package synod.feature.doctor;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Runs all checks of one server. */
public final class Doctor {
    /**
     * Result for one server.
     *
     * @param facts the values that {@link EnsembleChecks} compares between servers, for JSON
     */
    public record Examination(DoctorReport report, Map<String, Object> facts) {}

    private Doctor() {}

    /**
     * Checks a server. It can take some seconds.
     *
     * @param testsDisk true to measure fsync with a temporary file
     */
    public static Examination examine(
            ServerSetup setup, ProcessState process, CheckedMachine machine, boolean testsDisk) {
        List<DoctorFinding> findings = new ArrayList<>(ConfigurationChecks.of(setup));
        List<CheckArea> areas = new ArrayList<>(List.of(
                CheckArea.CONFIGURATION,
                CheckArea.FOLDERS,
                CheckArea.NAMES,
                CheckArea.PORTS,
                CheckArea.CLOCK,
                CheckArea.JAVA,
                CheckArea.LIMITS));
        if (new FolderChecks(setup, machine, findings).run(testsDisk)) {
            areas.add(CheckArea.DISK);
        }
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("id", setup.own() == null ? -1 : setup.own().id().value());
        facts.put("is_voter", setup.own() != null && !setup.own().isObserver());
        facts.put("voters", setup.servers().voters().size());
        // Containers on one machine have their own addresses, but the same kernel.
        facts.put(
                "kernel", machine.systemFile("/proc/sys/kernel/random/boot_id").strip());
        facts.put("zone", setup.text("synod.zone"));
        facts.put("settings", EnsembleChecks.commonSettings(setup));
        facts.put("peers", new NetworkChecks(setup, process, machine, findings).run());
        new ProcessChecks(setup, process, machine, findings).run();
        facts.putAll(new CertificateChecks(setup, machine, findings).run());
        if (setup.clientTls() != null || setup.serverTls() != null) {
            areas.add(CheckArea.TLS);
        }
        if (process.load().isKnown()) {
            areas.add(CheckArea.TOOLS);
        }
        return new Examination(new DoctorReport(areas, findings), facts);
    }
}
