package synod.it.readme;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The README on the oldest JDK of the build. It comes from conda-forge, so the test needs micromamba. */
@Tag("full")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class SupportedJavasIT {
    private final Path folder;

    SupportedJavasIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void readmeWithoutRootInAPathWithASpace() throws Exception {
        Path prefix = folder.resolve("jdk");
        FreshClone clone = new FreshClone(folder, "my projects", prefix.resolve("lib/jvm"));
        install(clone, 25, prefix);
        if (isRoot(clone)) {
            clone.dropRoot();
        }
        assertThat(isRoot(clone)).isFalse();
        clone.assertEnsembleServes();
        assertThat(clone.run("mvn", "-B", "-ntp", "--show-version", "verify")).contains("Java version: 25");
        assertThat(clone.run("git", "status", "--porcelain")).isEmpty();
        // The playground has a compiler of its own, which reads the classes of the JDK.
        assertThat(clone.run("bin/synod", "lab", "--site", "target/learn")).contains("synod: wrote");
    }

    private static void install(FreshClone clone, int java, Path prefix) throws IOException, InterruptedException {
        // Links would share their owner with the cache of micromamba.
        clone.run(
                "micromamba",
                "create",
                "-y",
                "-q",
                "--always-copy",
                "-p",
                prefix.toString(),
                "-c",
                "conda-forge",
                "openjdk=" + java);
    }

    private static boolean isRoot(FreshClone clone) throws IOException, InterruptedException {
        return clone.run("id", "-u").strip().equals("0");
    }
}
