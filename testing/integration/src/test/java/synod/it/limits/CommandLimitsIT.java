package synod.it.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.JavaCommand;
import synod.testkit.Product;
import synod.testkit.Shape;

/** Commands with a heap of 256 MiB and large inputs. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class CommandLimitsIT {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    /** Runs a command. Its output goes to the files {@code out} and {@code err}. */
    private int run(Path input, String... words) throws Exception {
        List<String> command = new ArrayList<>(JavaCommand.ofSynod());
        command.add(command.size() - 1, "-Xmx256m");
        command.addAll(Arrays.asList(words));
        Process process = new ProcessBuilder(command)
                .redirectInput(input.toFile())
                .redirectOutput(folder.resolve("out").toFile())
                .redirectError(folder.resolve("err").toFile())
                .start();
        try {
            assertThat(process.waitFor(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            return process.exitValue();
        } finally {
            process.destroyForcibly();
        }
    }

    private void assertOneLine(int code, String text) throws Exception {
        assertThat(Files.readAllLines(folder.resolve("err")))
                .singleElement()
                .asString()
                .contains(text, "SYNOD_OPTS=-Xmx");
        assertThat(code).isEqualTo(2);
    }

    @Test
    void inputThatDoesNotFitGivesOneLine() throws Exception {
        Path huge = folder.resolve("huge");
        try (RandomAccessFile file = new RandomAccessFile(huge.toFile(), "rw")) {
            file.setLength(400_000_000);
        }
        assertOneLine(run(huge, "set", "--file", huge.toString(), "/a"), "is longer than");
        assertOneLine(run(huge, "create", "/a", "-"), "the standard input is longer than");
        assertOneLine(run(huge, "import", huge.toString()), "is longer than");
        // A pipe has no length, so only the heap limits its one line.
        assertOneLine(run(huge, "import", "/dev/zero"), "needs more memory than its heap");
    }

    @Test
    void valueOfFortyMegabytesIsWrittenAndRead() throws Exception {
        byte[] value = new byte[40_000_000];
        new SplittableRandom(1).nextBytes(value);
        Path file = Files.write(folder.resolve("value"), value);
        try (Cluster cluster = Cluster.start(
                new Shape(Product.SYNOD, 1),
                2_000,
                List.of(),
                List.of("-Xmx1g", "-XX:-UseSerialGC", "-Djute.maxbuffer=50000000"))) {
            String server = "--server=" + cluster.connectString();
            assertThat(run(file, "create", server, "--timeout=40000", "/big", "-"))
                    .isZero();
            assertThat(run(file, "set", server, "--timeout=40000", "--file", file.toString(), "/big"))
                    .isZero();
            assertThat(run(file, "get", server, "--timeout=40000", "/big")).isZero();
            assertThat(Files.mismatch(folder.resolve("out"), file)).isEqualTo(-1);
        }
    }
}
