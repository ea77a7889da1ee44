package synod.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.condition.OS.LINUX;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how {@code bin/synod} builds a checkout. Scripts stand in for Maven and Java. */
@EnabledOnOs(LINUX)
@Tag("full")
class LauncherBuildTest {
    @TempDir
    Path home;

    @BeforeEach
    void writeCheckout() throws IOException {
        Files.writeString(home.resolve("pom.xml"), "");
        for (String name : List.of("bin/synod", "bin/build-checkout.sh")) {
            script(name, Files.readString(Path.of("..", "..", name)));
        }
        script("tools/bin/java", "#!/bin/sh\necho java ran\n");
        Files.writeString(home.resolve("tools/release"), "JAVA_VERSION=\"25.0.1\"\n");
        // The build lasts until the test closes its input.
        script("tools/bin/mvn", "#!/bin/sh\ncat\necho $4 >>builds\nmkdir -p $4/${6#*=}/lib\n");
    }

    private void script(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private Process start(String... words) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(home.resolve("bin/synod").toString());
        builder.command().addAll(List.of(words));
        builder.environment().put("JAVA_HOME", home.resolve("tools").toString());
        builder.environment().put("PATH", home.resolve("tools/bin") + ":" + System.getenv("PATH"));
        builder.environment().remove("SYNOD_PLAYGROUND");
        return builder.redirectErrorStream(true).start();
    }

    private static BufferedReader output(Process process) {
        return process.inputReader(StandardCharsets.UTF_8);
    }

    @Test
    void secondCommandWaitsForTheBuildOfTheFirst() throws Exception {
        Process first = start("status");
        assertThat(output(first).readLine()).contains("building");
        Process second = start("status");
        String message = output(second).readLine();

        second.getOutputStream().close();
        first.getOutputStream().close();

        assertThat(message).contains("waiting for the build");
        assertThat(output(first).lines()).containsExactly("java ran");
        assertThat(output(second).lines()).containsExactly("java ran");
        assertThat(home.resolve("builds")).hasContent("server/cli");
    }

    private List<String> run(String... words) throws IOException {
        Process process = start(words);
        process.getOutputStream().close();
        return output(process).lines().toList();
    }

    @ParameterizedTest
    @CsvSource({
        "--help, server/cli",
        "tx list, server/cli",
        "server --help, server/cli",
        "sim all, teaching/verbs",
        "lab, teaching/verbs",
        "tx demo, teaching/verbs",
        "help lab, teaching/verbs",
        "completion bash, server/cli",
        "bench, server/cli teaching/verbs"
    })
    void commandBuildsOnlyItsModulesAndOnlyOnce(String words, String modules) throws IOException {
        assertThat(run(words.split(" ", -1))).endsWith("java ran");
        assertThat(run(words.split(" ", -1))).containsExactly("java ran");
        assertThat(Files.readAllLines(home.resolve("builds"))).containsExactly(modules.split(" ", -1));
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void serverDoesNotWaitForThePlayground() throws Exception {
        run("status");
        Path pipe = home.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        script("tools/bin/mvn", Files.readString(home.resolve("tools/bin/mvn")).replace("cat", "cat pipe"));

        assertThat(run("ensemble")).endsWith("java ran");
        // This ends the build in the background, and the next command waits for its result.
        Files.writeString(pipe, "");
        assertThat(run("lab")).endsWith("java ran");
        assertThat(Files.readAllLines(home.resolve("builds"))).containsExactly("server/cli", "teaching/verbs");
    }

    @Test
    void failedBuildShowsItsLogAndRunsNothing() throws Exception {
        script("tools/bin/mvn", "#!/bin/sh\necho no compiler\nexit 1\n");

        Process process = start("status");

        assertThat(output(process).lines()).contains("no compiler").doesNotContain("java ran");
        assertThat(process.waitFor()).isEqualTo(2);
    }
}
