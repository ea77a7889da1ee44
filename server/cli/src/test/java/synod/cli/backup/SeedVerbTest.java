package synod.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.CommandRun;
import synod.cli.LocalServers;
import synod.server.Server;
import synod.testkit.Await;
import synod.testkit.ZooCfg;

/** Restores a source that has a mirror, with the commands of the manual. */
@Tag("full")
@Timeout(120)
final class SeedVerbTest {
    private static final int EAST = 1;
    private static final int WEST = 2;

    private final LocalServers local = new LocalServers();

    @TempDir
    Path folder;

    private Server west;

    private Server start(int site) throws IOException {
        Server server = local.start(ZooCfg.of(folder.resolve("site" + site))
                .with(
                        ZooCfg.SUPER_USER,
                        "clientPort=" + local.clientPort(site),
                        "admin.serverPort=" + local.adminPort(site)));
        local.awaitServing();
        return server;
    }

    private static CommandRun run(String line) {
        return CommandRun.of(List.of(line.split(" ", -1)));
    }

    private CommandRun at(int site, String line) {
        return run(line + " --admin 127.0.0.1:" + local.adminPort(site) + " --auth-file " + folder.resolve("super"));
    }

    private CommandRun seed(String directory, String options) {
        return run("seed --from " + folder.resolve("backup") + " --data-dir " + folder.resolve(directory) + options);
    }

    private static String ok(CommandRun run) {
        assertThat(run.code()).as(run.text()).isZero();
        return run.text();
    }

    private static long zxid(CommandRun seed) {
        return Long.decode(ok(seed).replaceFirst("(?s).*at zxid (\\w+).*", "$1"));
    }

    @BeforeEach
    void backUpTheSourceAndLoseIt() throws IOException {
        Files.writeString(folder.resolve("super"), "digest:super:test");
        Server east = start(EAST);
        west = start(WEST);
        Files.writeString(
                Files.createDirectories(folder.resolve("site2/mirror-logins")).resolve("east"),
                ok(at(EAST, "token issue west --role mirror")));
        ok(at(WEST, "mirror add east --from 127.0.0.1:" + local.adminPort(EAST)));
        ok(at(EAST, "backup save " + folder.resolve("backup")));
        local.stop(east);
        Files.move(folder.resolve("site1/synod"), folder.resolve("site1/synod.old"));
    }

    @AfterEach
    void stop() {
        local.close();
    }

    @Test
    void promotedMirrorFencesTheRestoredSource() throws IOException {
        String position = ok(at(WEST, "mirror promote east")).replaceFirst("(?s).*--apply (\\S+).*", "$1");
        ok(at(WEST, "mirror promote east --apply " + position));

        assertThat(ok(seed("site1", ""))).contains("until these mirrors have connected", "east@");
        start(EAST);

        assertThat(Await.text(() -> at(EAST, "mirror status").text(), "FENCED")).contains("by east@");
    }

    @Test
    void followingMirrorGetsDataOnlyAfterItsTokenIsIssuedAgain() throws IOException {
        ok(at(WEST, "mirror stop east"));
        ok(seed("site1", ""));
        start(EAST);
        assertThat(ok(at(EAST, "mirror status"))).contains("WAITING");
        CommandRun status = run("status --json " + local.address(EAST));
        assertThat(status.code()).as(status.text()).isEqualTo(3);
        assertThat(status.text()).contains("until its mirrors have connected");

        ok(at(WEST, "mirror start east"));
        Await.text(() -> at(WEST, "mirror status").text(), "the source was restored");
        assertThat(ok(at(EAST, "mirror status"))).doesNotContain("WAITING");
        ok(run("create /new --server " + local.address(EAST)));
        ok(run("status " + local.address(EAST)));

        ok(at(EAST, "token issue west --role mirror --from " + folder.resolve("site2/mirror-logins/east")));
        Await.until(() -> run("stat /new --server " + local.address(WEST)).code() == 0);
    }

    @Test
    void waitingSourceCanBecomeAMirrorOnlyAfterItsFence() throws IOException {
        ok(at(WEST, "mirror remove east"));
        ok(seed("site1", ""));
        start(EAST);
        Files.writeString(
                Files.createDirectories(folder.resolve("site1/mirror-logins")).resolve("west"),
                ok(at(WEST, "token issue east --role mirror")));
        String add = "mirror add west --replace --from 127.0.0.1:" + local.adminPort(WEST);

        CommandRun refused = at(EAST, add);
        assertThat(refused.code()).isOne();
        assertThat(refused.text()).contains("waits for its mirrors", "synod mirror fence");

        ok(at(EAST, "mirror fence"));
        ok(at(EAST, add));
        assertThat(ok(at(EAST, "mirror status"))).contains("follows its source").doesNotContain("WAITING");
    }

    @Test
    void backupFromBetweenASwitchoverAndItsFailbackTakesNoWritesByItself() throws IOException {
        Files.move(folder.resolve("site1/synod.old"), folder.resolve("site1/synod"));
        start(EAST);
        Await.text(() -> at(WEST, "mirror status").text(), "streaming");
        ok(at(WEST, "mirror switch east"));
        assertThat(ok(at(WEST, "mirror status"))).contains("The old source is fenced");
        Files.delete(folder.resolve("backup"));
        ok(at(WEST, "backup save " + folder.resolve("backup")));
        Files.writeString(
                Files.createDirectories(folder.resolve("site1/mirror-logins")).resolve("west"),
                ok(at(WEST, "token issue east --role mirror")));
        ok(at(EAST, "mirror add west --from 127.0.0.1:" + local.adminPort(WEST)));
        ok(at(EAST, "mirror switch west"));
        local.stop(west);
        Files.move(folder.resolve("site2/synod"), folder.resolve("site2/synod.old"));
        assertThat(ok(seed("site2", ""))).contains("synod mirror forget way-back");
        start(WEST);

        assertThat(run("status " + local.address(WEST)).code()).isEqualTo(3);
        assertThat(ok(at(WEST, "mirror status")))
                .contains("WAITING", "synod mirror forget way-back")
                .doesNotContain("takes writes", "is fenced");

        ok(at(EAST, "mirror fence"));
        ok(at(WEST, "mirror forget way-back"));
        ok(run("create /new --server " + local.address(WEST)));
        assertThat(ok(at(WEST, "mirror status"))).contains("since its restore").doesNotContain("is fenced");
    }

    @Test
    void optionsChangeTheSeed() {
        assertThat(ok(seed("clone", " --skip-mirror-wait"))).doesNotContain("mirrors");
        long first = zxid(seed("first", ""));
        assertThat(zxid(seed("second", " --after 0x" + Long.toHexString(first))))
                .isEqualTo(2 * first);
        assertThat(zxid(seed("third", " --after " + 2 * first))).isEqualTo(3 * first);

        for (String wrong : List.of("-1", "0800", "abc", "0xffffffffffffffff")) {
            assertThat(seed("wrong", " --after=" + wrong).code()).isEqualTo(2);
        }
        assertThat(seed("wrong", " --after 0x7000000000000000").text()).contains("check --after");
        assertThat(folder.resolve("wrong")).doesNotExist();
    }
}
