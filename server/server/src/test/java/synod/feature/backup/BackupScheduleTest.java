package synod.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.feature.migration.SavedState;
import synod.server.Server;
import synod.server.ServersTestCase;

/** Item 65: the ensemble takes one backup in each period, also if the leader ends before its backup is complete. */
@Tag("full")
final class BackupScheduleTest extends ServersTestCase {
    private long ensembleOf(Server server) throws Exception {
        awaitLine(server, "\nsynod_ready 1\n");
        Matcher id = Pattern.compile("ensemble=\"(\\w+)\"").matcher(scrape(server));
        assertThat(id.find()).isTrue();
        return Long.parseUnsignedLong(id.group(1), 16);
    }

    @Test
    void nextLeaderTakesTheMissingBackupButNoSecondOne() throws Exception {
        // A file in place of the folder keeps the first leader from completing its backup.
        Path shared = Files.createFile(folder.resolve("backups"));
        String settings = "synod.backup.dir=" + shared + "\n";
        List<Server> three = ensemble(settings);
        Server first = awaitLeader();
        awaitLine(first, "\nsynod_backup_failures_total 1\n");
        long ensemble = ensembleOf(first);
        Files.delete(shared);
        Files.createDirectory(shared);
        Path ofKilled = Files.createFile(shared.resolve(new BackupName(ensemble, 1, 1_000) + ".unfinished"));
        Path foreign = Files.createFile(shared.resolve(new BackupName(ensemble + 1, 1, 1_000) + ".unfinished"));

        close(first);
        servers.forEach(server -> awaitLine(server, "\nsynod_backup_last_success_seconds "));
        List<BackupFolder.Entry> backups = BackupFolder.list(shared);
        assertThat(backups).hasSize(1);
        assertThat(SavedState.read(backups.get(0).path(), null).state().tree().nodeCount())
                .isEqualTo(5);
        assertThat(ofKilled).doesNotExist();
        assertThat(foreign).exists();

        awaitReady(member(three.indexOf(first) + 1, settings));
        close(awaitLeader());
        Server third = awaitLeader();
        // The leader checks its schedule every second.
        Pattern threeChecks = Pattern.compile("\nleader_uptime ([3-9]\\d{3}|\\d{5,})\n");
        await(() -> threeChecks.matcher(scrape(third)).find());
        assertThat(BackupFolder.list(shared)).isEqualTo(backups);
    }

    @Test
    void aBackupFromTheFutureNeitherStopsTheScheduleNorCountsAsTheLastOne() throws Exception {
        Path shared = Files.createDirectory(folder.resolve("backups"));
        long nextYear = System.currentTimeMillis() + Duration.ofDays(365).toMillis();
        Server first = alone("");
        Files.createFile(shared.resolve(new BackupName(ensembleOf(first), 1, nextYear).toString()));
        close(first);
        alone("synod.backup.dir=" + shared + "\n");

        for (Server server : servers) {
            awaitLine(server, "\nsynod_backup_last_success_seconds ");
            Matcher last = Pattern.compile("\nsynod_backup_last_success_seconds (\\S+)")
                    .matcher(scrape(server));
            assertThat(last.find()).isTrue();
            assertThat(Double.parseDouble(last.group(1))).isLessThan(nextYear / 1000.0 - 86_400);
        }
        assertThat(BackupFolder.list(shared)).hasSize(2);
    }
}
