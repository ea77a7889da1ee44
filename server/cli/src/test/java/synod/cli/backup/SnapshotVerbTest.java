package synod.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import synod.feature.migration.SavedState;
import synod.replica.migration.files.ZooKeeperImport;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.tree.Changes;
import synod.testkit.FileTrees;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.Txn;

/** Tests the refusals of {@code synod snapshot}. */
class SnapshotVerbTest {
    private final StringWriter err = new StringWriter();

    @TempDir
    Path folder;

    @BeforeEach
    void writeBackup() throws Exception {
        new SavedState(ZooKeeperImport.empty().log().finish(0), "test").writeBackup(folder.resolve("backup"));
    }

    /** Runs a command line, in which @ stands for the folder. */
    private int run(String line) {
        return new CommandLine(new SnapshotVerb())
                .setOut(new PrintWriter(new StringWriter()))
                .setErr(new PrintWriter(err, true))
                .execute(Arrays.stream(line.split(" ", -1))
                        .map(word -> word.replace("@", folder + "/"))
                        .toArray(String[]::new));
    }

    @Test
    void importWithoutALogWarnsWithAndWithoutTheOption() {
        assertThat(run("export --from @backup -o @apache")).isZero();
        for (String rest :
                List.of(" -o @1", " --data-log-dir @apache -o @2", "/version-2 -o @3", "/version-2/snapshot.0 -o @4")) {
            err.getBuffer().setLength(0);
            assertThat(run("import --from @apache" + rest)).as(rest).isZero();
            assertThat(err.toString()).contains("warning", "no transaction log", "ends at zxid 0x0");
        }
    }

    @Test
    void newestLogWithoutARecordLoadsWithAWarning() throws Exception {
        assertThat(run("export --from @backup -o @apache")).isZero();
        byte[] header = ByteBuffer.allocate(16).putInt(0x5a4b4c47).putInt(2).array();
        for (int length : List.of(0, 16, 4_096)) {
            Files.write(folder.resolve("apache/version-2/log.1"), Arrays.copyOf(header, length));
            for (String line : List.of("import --from @apache -o @" + length, "verify @apache")) {
                err.getBuffer().setLength(0);
                assertThat(run(line)).as(line).isZero();
                assertThat(err.toString()).as(line).contains("log.1 has no complete record", "ends at zxid 0x0");
            }
        }
    }

    @Test
    void everyReaderOfADirectoryRefusesASnapshotThatIsAheadOfItsLog() throws Exception {
        ZooKeeperState fuzzy = ZooKeeperImport.empty().log().finish(0);
        fuzzy.tree().apply(new Txn.Create(9, 0, Paths.of("/late"), null, Acl.OPEN, 0, 1, false), new Changes());
        new SavedState(fuzzy, "test").writeZooKeeper(folder.resolve("apache"), null);
        for (String line : List.of(
                "export --from @apache -o @1",
                "import --from @apache -o @2",
                "verify @apache",
                "stat @apache",
                "dump @apache",
                "diff @apache @apache")) {
            err.getBuffer().setLength(0);
            assertThat(run(line)).as(line).isOne();
            assertThat(err.toString()).as(line).contains("WRITES MAY BE MISSING", "up to zxid 0x9", "--accept-loss");
        }
        assertThat(folder.resolve("2")).doesNotExist();
        assertThat(run("import --from @apache -o @2 --accept-loss")).isZero();
        assertThat(err.toString()).contains("warning: WRITES MAY BE MISSING");
    }

    @Test
    void importRefusesIfTheConfigurationNamesAnotherLog() throws Exception {
        assertThat(run("export --from @backup -o @apache")).isZero();
        Files.writeString(
                Files.createDirectory(folder.resolve("conf")).resolve("zoo.cfg"),
                "dataDir=" + folder.resolve("apache") + "\ndataLogDir=" + folder.resolve("logs"));
        for (String rest : List.of(" --data-log-dir @apache", "", "/version-2 --data-log-dir @apache/.")) {
            assertThat(run("import --from @apache" + rest + " -o @new"))
                    .as(rest)
                    .isOne();
        }
        assertThat(err.toString()).contains("zoo.cfg", "--data-log-dir " + folder.resolve("logs"));
        assertThat(folder.resolve("new")).doesNotExist();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void exportAndSeedGiveNoRightsToOthers() throws Exception {
        assertThat(run("export --from @backup -o @apache")).isZero();
        assertThat(new CommandLine(new SeedVerb())
                        .setOut(new PrintWriter(new StringWriter()))
                        .execute("--from", folder + "/backup", "--data-dir", folder + "/seeded"))
                .isZero();

        for (String data : List.of("apache/version-2", "seeded/synod")) {
            assertThat(FileTrees.openToOthers(folder.resolve(data)))
                    .noneMatch(file -> Files.isDirectory(file)
                            || String.valueOf(file.getFileName()).startsWith("snapshot"));
        }
    }

    @Test
    void exportLeavesTheFolderOfAServerAlone() throws Exception {
        Files.createDirectories(folder.resolve("server/synod"));
        Path myid = Files.writeString(folder.resolve("server/myid"), "1");

        assertThat(run("export --from @backup -o @server --myid 2")).isOne();
        assertThat(err.toString()).contains("choose another directory");
        assertThat(myid).hasContent("1");
    }

    @Test
    void invalidValuesGiveExitCodeTwo() {
        assertThat(run("diff @backup @backup --path app")).isEqualTo(2);
        assertThat(run("dump @backup --path /app/")).isEqualTo(2);
        assertThat(run("export --from @backup -o @apache --myid -5")).isEqualTo(2);
        assertThat(err.toString()).contains("for example /app", "must not be negative");
    }

    @Test
    void truncatedBackupIsRefusedByEveryCommand() throws Exception {
        byte[] whole = Files.readAllBytes(folder.resolve("backup"));
        Files.write(folder.resolve("cut"), Arrays.copyOf(whole, whole.length - 1));

        for (String line : new String[] {"verify @cut", "dump @cut", "stat @cut", "export --from @cut -o @apache"}) {
            err.getBuffer().setLength(0);
            assertThat(run(line)).as(line).isOne();
            assertThat(err.toString()).contains("cut is damaged at byte", "Use another copy");
        }
        assertThat(folder.resolve("apache")).doesNotExist();
    }
}
