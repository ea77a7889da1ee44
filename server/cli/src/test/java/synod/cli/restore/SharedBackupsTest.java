package synod.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.client.Call;
import synod.client.Client;
import synod.feature.backup.BackupFolder;
import synod.server.Server;
import synod.testkit.Await;

/** Production and staging save their backups in one directory. */
@Tag("full")
final class SharedBackupsTest extends RestoreTestCase {
    private Server withApp(String name, String settings) throws Exception {
        Server server = alone(name, settings);
        create(client(server), "/app", name);
        return server;
    }

    @Test
    void commandsNeverChooseTheBackupOfAnotherEnsemble() throws Exception {
        Path shared = Files.createDirectory(folder.resolve("backups"));
        Server production = withApp("production", "");
        Server staging = withApp("staging", "");
        Client client = client(production);
        String restore = "restore /app --apply --from ";

        run(0, staging, "backup save " + shared);
        Path ofStaging = BackupFolder.list(shared).getFirst().path();
        assertThat(run(2, production, restore + shared)).contains("has no backup of the running ensemble");

        run(0, production, "backup save " + shared.resolve("own"));
        client(staging).call(Call.set("/app", bytes("later"), -1));
        run(0, staging, "backup save " + shared.resolve("renamed"));
        client.call(Call.delete("/app", -1));
        assertThat(run(0, production, restore + shared)).contains("own, the newest backup of this ensemble");
        assertThat(data(client, "/app")).isEqualTo("production");

        Path target = folder.resolve("new");
        for (String line : List.of(
                "seed --data-dir " + target + " --from ",
                "snapshot export -o " + target + " --from ",
                "snapshot verify ")) {
            assertThat(run(1, null, line + shared)).contains("has backups of several ensembles");
        }
        assertThat(target).doesNotExist();
        String listed = run(0, null, "backup list " + shared);
        assertThat(listed).contains("those of its last change to a znode", "synod backup verify");
        assertThat(listed.lines()
                        .filter(line -> !line.startsWith("TIME") && !line.startsWith("synod: "))
                        .map(line -> line.split(" +", -1)[1])
                        .distinct())
                .as("the ensembles, also of renamed files")
                .hasSize(2);
        assertThat(run(0, production, "restore /app --from " + ofStaging))
                .contains("is a backup of another ensemble", "set /app");

        // The first block names the ensemble, so without it only the name can rule a file out.
        Files.write(ofStaging, Arrays.copyOf(Files.readAllBytes(ofStaging), 10));
        assertThat(run(0, production, restore + shared)).contains("/app is as in the backup");
        Files.move(ofStaging, shared.resolve("unknown.backup"));
        assertThat(run(2, production, restore + shared)).contains("unknown.backup is damaged");
    }

    @Test
    void scheduleCountsListsAndPrunesOnlyItsOwnBackups() throws Exception {
        Path shared = folder.resolve("backups");
        String settings = "synod.backup.keep=1\nsynod.backup.dir=" + shared;
        Server staging = alone("staging", settings);
        Await.until(() -> Files.isDirectory(shared) && BackupFolder.list(shared).size() == 1);
        String first = BackupFolder.list(shared).getFirst().name().toString();

        Server production = alone("production", settings);

        Await.text(() -> admin(production).get("/metrics").body(), "\nsynod_backup_last_success_seconds ");
        assertThat(BackupFolder.list(shared)).hasSize(2);
        assertThat(admin(staging).get("/api/v1/backups").body())
                .containsOnlyOnce(".backup")
                .contains(first);
        assertThat(admin(production).get("/api/v1/backups").body())
                .containsOnlyOnce(".backup")
                .doesNotContain(first);
    }
}
