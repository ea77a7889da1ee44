package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.testkit.Cluster;
import synod.testkit.JavaCommand;

/** The launcher hides the output and the failure of its training run, which may run next to the first start of a server. */
@Tag("full")
final class TrainingRunIT {
    @Test
    void itCatchesUpAndLeavesTheDefaultPortToTheServer(@TempDir Path folder) throws Exception {
        Path log = folder.resolve("log");
        Process run = new ProcessBuilder(
                        JavaCommand.of("-Xmx128m", "-Xlog:class+load:file=classes", "synod.server.TrainingRun"))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(run.waitFor(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        } finally {
            run.destroyForcibly();
        }

        String output = Files.readString(log);
        assertThat(run.exitValue()).as(output).isZero();
        assertThat(output)
                .contains("admin.serverAddress=127.0.0.1", "Started AdminServer", "sending it the journal")
                .doesNotContain("port 8080 ");
        assertThat(folder.resolve("classes"))
                .as("the archive has the classes that inspect the data at each start")
                .content()
                .contains("synod.replica.identity.Startup ", "synod.server.ServerDirectory ");
    }
}
