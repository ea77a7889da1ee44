package synod.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.condition.OS.LINUX;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@code bin/synod} builds a checkout. Scripts stand in for Maven and Java. */
@EnabledOnOs(LINUX)
class LauncherBuildTest {
    @TempDir
    Path home;

    @BeforeEach
    void writeCheckout() throws IOException {
        Files.writeString(home.resolve("pom.xml"), "");
        script("bin/synod", Files.readString(Path.of("..", "..", "bin", "synod")));
        script("tools/bin/java", "#!/bin/sh\necho java ran\n");
        Files.writeString(home.resolve("tools/release"), "JAVA_VERSION=\"17.0.1\"\n");
        // The build lasts until the test closes its input.
        script("tools/bin/mvn", "#!/bin/sh\ncat\necho built >>builds\nmkdir -p server/cli/target/lib\n");
    }

    private void script(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private Process start() throws IOException {
        ProcessBuilder builder = new ProcessBuilder(home.resolve("bin/synod").toString(), "sim");
        builder.environment().put("JAVA_HOME", home.resolve("tools").toString());
        builder.environment().put("PATH", home.resolve("tools/bin") + ":" + System.getenv("PATH"));
        return builder.redirectErrorStream(true).start();
    }

    private static BufferedReader output(Process process) {
        return process.inputReader(StandardCharsets.UTF_8);
    }

    @Test
    void secondCommandWaitsForTheBuildOfTheFirst() throws Exception {
        Process first = start();
        assertThat(output(first).readLine()).contains("building");
        Process second = start();
        String message = output(second).readLine();

        second.getOutputStream().close();
        first.getOutputStream().close();

        assertThat(message).contains("waiting for the build");
        assertThat(output(first).lines()).containsExactly("java ran");
        assertThat(output(second).lines()).containsExactly("java ran");
        assertThat(home.resolve("builds")).hasContent("built");
    }

    @Test
    void failedBuildShowsItsLogAndRunsNothing() throws Exception {
        script("tools/bin/mvn", "#!/bin/sh\necho no compiler\nexit 1\n");

        Process process = start();

        assertThat(output(process).lines()).contains("no compiler").doesNotContain("java ran");
        assertThat(process.waitFor()).isEqualTo(2);
    }
}
