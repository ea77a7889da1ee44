package synod.feature.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.feature.FiringAlert;
import synod.feature.backup.BackupName;
import synod.server.Server;
import synod.server.ServersTestCase;
import synod.testkit.Await;

/** Tests that a report is not clean while an alert fires. */
final class AlertChecksTest extends ServersTestCase {
    @Test
    void everyRuleIsAFinding() throws IOException {
        List<String> rules = Pattern.compile("alert: (\\w+)")
                .matcher(Files.readString(Path.of("../../deploy/prometheus/synod-rules.yaml")))
                .results()
                .map(match -> match.group(1))
                .toList();

        assertThat(rules).hasSizeGreaterThan(30).allSatisfy(name -> {
            for (boolean isCritical : List.of(false, true)) {
                FiringAlert alert = new FiringAlert(name, isCritical, "It fires.", "Act.");
                DoctorReport report = AlertChecks.complete(DoctorReport.EMPTY, List.of(alert), null);
                assertThat(report.findings()).extracting(DoctorFinding::problem).containsExactly(name + ": It fires.");
                assertThat(report.exitCode()).isEqualTo(isCritical ? 2 : 1);
            }
        });
    }

    @Test
    void alertThatAnotherFindingCoversIsNotRepeated() {
        DoctorReport full = new DoctorReport(List.of(), List.of(FindingKind.NO_SPACE.of("It is full.", "")));
        List<FiringAlert> alerts =
                List.of(new FiringAlert("WritesRefused", true, "", ""), new FiringAlert("DiskSlow", false, "", ""));

        assertThat(AlertChecks.complete(full, alerts, null).findings())
                .extracting(DoctorFinding::kind)
                .containsExactly(FindingKind.NO_SPACE, FindingKind.ALERT);
    }

    @Test
    void failedBackupIsFoundLongBeforeTheLastOneIsOld() throws IOException {
        Path backups = Files.createFile(folder.resolve("backups"));
        Server server = alone("synod.backup.dir=" + backups);
        awaitLine(server, "\nsynod_backup_failures_total 1\n");

        assertThat(get(server, "/doctor")).contains("backup-fails", "The last scheduled backup has failed");
    }

    @Test
    @Tag("full")
    void alertOfARunningServerIsAFinding() throws IOException {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        Server first = alone("");
        Matcher id = Pattern.compile("ensemble=\"(\\w+)\"").matcher(scrape(first));
        assertThat(id.find()).isTrue();
        close(first);
        long ensemble = Long.parseUnsignedLong(id.group(1), 16);
        Files.createFile(
                backups.resolve(new BackupName(ensemble, 1, System.currentTimeMillis() - 2 * 86_400_000).toString()));
        Server server = alone("synod.backup.everyMinutes=10000\nsynod.backup.dir=" + backups);

        Await.text(() -> get(server, "/doctor"), "BackupOld: The last backup is older than 26 hours.");
    }
}
