package synod.it.readme;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the README, for a user without root. */
@Tag("full")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class OrdinaryUserIT {
    private final Path folder;

    OrdinaryUserIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void readmeWithoutRootInAPathWithASpace() throws Exception {
        FreshClone clone = new FreshClone(folder, "my projects");
        if (isRoot(clone)) {
            clone.dropRoot();
        }
        assertThat(isRoot(clone)).isFalse();
        clone.assertEnsembleServes();
        clone.run("mvn", "-B", "-ntp", "verify");
        assertThat(clone.run("git", "status", "--porcelain")).isEmpty();
        assertThat(clone.run("bin/synod", "lab", "--site", "target/learn")).contains("synod: wrote");
    }

    private static boolean isRoot(FreshClone clone) throws IOException, InterruptedException {
        return clone.run("id", "-u").strip().equals("0");
    }
}
