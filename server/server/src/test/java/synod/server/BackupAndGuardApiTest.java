package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.feature.backup.BackupName;

/** The routes {@code backups} and {@code guards}. */
@Tag("full")
final class BackupAndGuardApiTest extends ApiTestCase {
    @Test
    void operatorVerifiesAListedBackup() throws IOException {
        Path backups = folder.resolve("backups");
        Server server = alone("synod.backup.dir=" + backups + "\n");
        awaitLine(server, "\nsynod_backup_last_success_seconds ");
        Answer list = ok(server, viewer, "GET backups");
        String name = list.field("name");
        assertThat(list.field("bytes")).isEqualTo(Long.toString(Files.size(backups.resolve(name))));

        assertThat(ask(server, viewer, "GET backups/" + name).status()).isEqualTo(403);
        assertThat(ok(server, operator, "GET backups/" + name).field("good")).isEqualTo("true");

        byte[] bytes = Files.readAllBytes(backups.resolve(name));
        bytes[bytes.length / 2] ^= 1;
        Files.write(backups.resolve(name), bytes);
        Answer damaged = ok(server, operator, "GET backups/" + name);
        assertThat(damaged.field("good")).isEqualTo("false");
        assertThat(damaged.field("damage")).contains(name);

        Files.write(folder.resolve(name), bytes);
        for (String other : List.of("..%2F" + name, new BackupName(1, 1, 1_000).toString())) {
            assertRefused(ask(server, operator, "GET backups/" + other), 404, "no_backup");
        }
    }

    @Test
    void guardsAreListedInPagesIfTheCallerMayReadThem() throws IOException {
        Server server = alone("");
        assertThat(ok(server, viewer, "GET backups").field("total")).isEqualTo("0");
        assertThat(ok(server, viewer, "GET guards").all("path")).isEmpty();
        for (String parent : List.of("synod", "synod/guards")) {
            ok(server, admin, "POST tree/" + parent + "?acl=world:anyone:r");
        }
        ok(server, admin, "POST tree/synod/guards/app%252Freport?acl=world:anyone:r", "/jobs/report");
        ok(server, admin, "POST tree/synod/guards/billing?acl=world:anyone:r", "/jobs/billing");
        ok(server, admin, "POST tree/synod/guards/secret?acl=ip:10.0.0.1:r", "/jobs/secret");

        Answer first = ok(server, viewer, "GET guards?limit=1");
        Answer second = ok(
                server,
                viewer,
                "GET guards?limit=1&after=" + first.field("next").replace("%", "%25"));
        List<String> found = new ArrayList<>();
        for (Answer page : List.of(first, second)) {
            found.add(page.field("path") + " " + page.field("lock"));
        }
        assertThat(found).containsExactlyInAnyOrder("/app/report /jobs/report", "/billing /jobs/billing");
        assertThat(second.field("next")).isEqualTo("null");
    }
}
