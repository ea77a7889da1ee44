package synod.it.readme;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** All commands of the README, with the supported JDKs after 17. They come from conda-forge, so the tests need micromamba. */
@Tag("full")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class SupportedJavasIT {
    private final Path folder;

    SupportedJavasIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void java21WithoutRootInAPathWithASpace() throws Exception {
        FreshClone clone = cloneWith(21, "my projects");
        if (isRoot(clone)) {
            clone.dropRoot();
        }
        assertThat(isRoot(clone)).isFalse();
        followReadme(clone, 21);
    }

    @Test
    void java25() throws Exception {
        FreshClone clone = cloneWith(25, "synod");
        followReadme(clone, 25);
        // The playground has a compiler of its own, which reads the classes of the JDK.
        assertThat(clone.run("bin/synod", "lab", "--site", "target/learn")).contains("synod: wrote");
    }

    private FreshClone cloneWith(int java, String name) throws IOException, InterruptedException {
        Path prefix = folder.resolve("jdk");
        FreshClone clone = new FreshClone(folder, name, prefix.resolve("lib/jvm"));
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
        return clone;
    }

    private static boolean isRoot(FreshClone clone) throws IOException, InterruptedException {
        return clone.run("id", "-u").strip().equals("0");
    }

    private static void followReadme(FreshClone clone, int java) throws Exception {
        clone.assertEnsembleServes();
        assertThat(clone.run("mvn", "-B", "-ntp", "--show-version", "verify")).contains("Java version: " + java);
        assertThat(clone.run("git", "status", "--porcelain")).isEmpty();
    }
}
