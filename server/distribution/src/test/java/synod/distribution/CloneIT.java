package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The way of the README: a clone of the last commit, whose launcher builds the project. */
@Tag("full")
final class CloneIT {
    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void launcherBuildsAFreshCloneOnce(@TempDir Path folder) throws IOException {
        UserShell shell = new UserShell(folder);
        String first = shell.run(
                "git clone --quiet --depth 1 \"file://$PROJECT\" synod; synod/bin/synod --version",
                Map.of("PROJECT", BuiltRelease.PROJECT.toString()));
        assertThat(first).contains("synod: building", "client protocol of ZooKeeper");
        assertThat(shell.useServer("synod/bin/synod", Map.of())).doesNotContain("synod: building");
        // The server has started the build of the lab, and this command waits for it.
        assertThat(shell.run("synod/bin/synod lab --site learn", Map.of()))
                .contains("synod: wrote")
                .doesNotContain("synod: building");
        assertThat(shell.run("git -C synod status --porcelain", Map.of())).isEmpty();
    }
}
