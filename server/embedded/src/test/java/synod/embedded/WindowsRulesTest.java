package synod.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.server.files.Directories;
import synod.server.files.DurableFile;

/** Runs servers in a second JVM, whose file system is {@link WindowsRules}. */
@Tag("full")
@Timeout(300)
class WindowsRulesTest {
    @Test
    void serversNeedNothingThatWindowsRefuses(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Path temporary = Files.createDirectory(folder.resolve("tmp"));
        // Java loads the provider before it can open a jar, so its directory comes first.
        Path own = Path.of(WindowsRules.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-ea",
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.nio.file.spi.DefaultFileSystemProvider=" + WindowsRules.class.getName(),
                        "-Djava.io.tmpdir=" + temporary,
                        "-cp",
                        own + File.pathSeparator + System.getProperty("java.class.path"),
                        Scenario.class.getName(),
                        folder.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean hasEnded = process.waitFor(4, TimeUnit.MINUTES);
            String log = Files.readString(output);
            assertThat(hasEnded && process.exitValue() == 0).as(log).isTrue();
            // A server only logs the failures of its work in the background.
            assertThat(log).doesNotContain("AccessDenied", "UnsupportedOperation", "InvalidPath", "locked a portion");
            assertThat(temporary).isEmptyDirectory();
        } finally {
            process.destroyForcibly();
        }
    }

    static final class Scenario extends ClientsTestCase {
        public static void main(String[] arguments) {
            Path folder = Path.of(arguments[0]);
            try {
                Scenario scenario = new Scenario();
                scenario.standalone(folder.resolve("standalone"), folder.resolve("backups"));
                scenario.ensemble();
                replaceWhileAnotherReads(folder.resolve("file"));
            } catch (Exception | AssertionError e) {
                e.printStackTrace(System.err);
                System.exit(1);
            }
            System.exit(0);
        }

        private static void fill(ZooKeeper client, int writes) throws Exception {
            for (int i = 0; i < writes; i++) {
                client.setData("/a", new byte[300_000], -1);
            }
        }

        private void standalone(Path directory, Path backups) throws Exception {
            SynodServer.Builder builder = SynodServer.builder()
                    .directory(directory)
                    .set("snapCount", "10")
                    .set("synod.backup.dir", backups.toString());
            try (SynodServer server = builder.start()) {
                assertThatThrownBy(() -> FileChannel.open(directory).close()).isInstanceOf(AccessDeniedException.class);
                ZooKeeper client = connect(server.connectString());
                create(client, "/a");
                fill(client, 300);
                client.close();
                until(() ->
                        Directories.names(directory.resolve("synod/snapshots")).size() > 1);
                until(() -> Directories.names(backups).stream().anyMatch(name -> name.endsWith(".backup")));
                assertThatIllegalStateException()
                        .isThrownBy(builder::start)
                        .withMessageContaining("is in use by process");
                server.restart();
            }
            try (SynodServer server = builder.start()) {
                assertThat(connect(server.connectString()).exists("/a", false).getVersion())
                        .isEqualTo(300);
            }
        }

        private void ensemble() throws Exception {
            try (SynodEnsemble ensemble =
                    SynodEnsemble.builder().set("snapCount", "10").start()) {
                int behind = ensemble.leader();
                ensemble.kill(behind);
                ZooKeeper client = connect(ensemble.connectString(ensemble.leader()));
                create(client, "/a");
                fill(client, 100);
                client.close();
                ensemble.restart(behind);
                ZooKeeper late = connect(ensemble.connectString(behind));
                until(() -> late.exists("/a", false) != null
                        && late.exists("/a", false).getVersion() == 100);
            }
        }

        private static void replaceWhileAnotherReads(Path file) throws Exception {
            DurableFile.of(file).replace("old");
            WindowsRules.REFUSED_RENAMES.drainPermits();
            FutureTask<Boolean> replacement = new FutureTask<>(() -> {
                DurableFile.of(file).replace("new");
                return true;
            });
            FileChannel reader = FileChannel.open(file);
            new Thread(replacement).start();
            WindowsRules.REFUSED_RENAMES.acquire();
            reader.close();
            replacement.get();
            assertThat(Files.readString(file)).isEqualTo("new");
        }
    }
}
