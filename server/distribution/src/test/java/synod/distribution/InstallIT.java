package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.cli.Verb;
import synod.cli.Verbs;
import synod.testkit.Ports;

/** The tarball and the Debian package, built with no program but Java, and used outside the checkout. */
@Tag("full")
// JUnit and the first method set the fields.
@SuppressWarnings("NullAway.Init")
final class InstallIT {
    private static final Pattern MARKDOWN_LINK = Pattern.compile("]\\(([^)#\\s]+)");
    private static final Pattern HTML_LINK = Pattern.compile("\\b(?:href|src)=\"([^\"#?]+)");
    private static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));

    @TempDir
    static Path folder;

    private static UserShell shell;
    private static String buildOutput;

    @BeforeAll
    static void buildAndUnpack() throws IOException {
        shell = new UserShell(folder);
        buildOutput = build("release", "auto");
        shell.run("""
                mkdir tarball
                tar -xf release/synod-*.tar.gz -C tarball --strip-components=1
                dpkg-deb --extract release/synod_*_all.deb package
                """, Map.of());
    }

    private static String build(String output, String image) throws IOException {
        return ExternalProgram.run(
                List.of(
                        JAVA_HOME.resolve("bin/java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        BuiltRelease.PROJECT.toString(),
                        folder.resolve(output).toString()),
                Map.of("PATH", folder.resolve("no programs").toString(), "SYNOD_IMAGE", image));
    }

    @Test
    void buildSaysWhyTheImageIsMissing() throws IOException {
        assertThat(buildOutput)
                .contains("The tarball and the Debian package are in", "image was not built: cannot run apt-")
                .doesNotContain("Exception");
        assertThat(shell.run("cd release; LC_ALL=C sha256sum --check SHA256SUMS", Map.of()))
                .hasLineCount(3);
    }

    @Test
    void buildFailsIfTheImageIsRequired() {
        assertThatIOException()
                .isThrownBy(() -> build("required", "yes"))
                .withMessageContainingAll("code 1", "image was not built")
                .withMessageNotContaining("Exception");
        assertThat(folder.resolve("required/SHA256SUMS")).hasSameTextualContentAs(folder.resolve("release/SHA256SUMS"));
        assertThatIOException()
                .isThrownBy(() -> build("wrong", "maybe"))
                .withMessageContaining("SYNOD_IMAGE must be yes, no or auto");
    }

    @Test
    void packageServesWithTheCollectorOfJavaToolOptions() throws IOException {
        shell.useServer("package/usr/bin/synod", Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseParallelGC -Xmx100m"));
    }

    @Test
    void tarballServesWithoutWarningsOfJava() throws IOException {
        String home = System.getProperty("java.home");
        assertThat(shell.useServer("tarball/bin/synod", Map.of("JAVA_HOME", home)))
                .doesNotContain("WARNING:", "[warning]", "VM warning");
    }

    @ParameterizedTest
    @CsvSource({
        "SYNOD_OPTS, -Dnothing, MaxHeapSize=1073741824 InitialHeapSize=134217728 +UseG1GC",
        "SYNOD_OPTS, -Xmx65536k, MaxHeapSize=67108864",
        "SYNOD_OPTS, -Xms1100m, InitialHeapSize=1153433600",
        "JAVA_TOOL_OPTIONS, -Xmx2g, MaxHeapSize=2147483648 InitialHeapSize=134217728",
        "JAVA_TOOL_OPTIONS, -Xms256m, MaxHeapSize=1073741824 InitialHeapSize=268435456",
        "JAVA_TOOL_OPTIONS, -XX:MaxRAM=1g -XX:MaxRAMPercentage=50, MaxHeapSize=536870912",
        "JAVA_TOOL_OPTIONS, -XX:MaxGCPauseMillis=20 -XX:-PerfDisableSharedMem, MaxGCPauseMillis=20 -PerfDisableSharedMem",
        "JDK_JAVA_OPTIONS, -XX:+UseSerialGC -XX:MaxHeapSize=64m, +UseSerialGC MaxHeapSize=67108864",
        "_JAVA_OPTIONS, -XX:+UseParallelGC, +UseParallelGC"
    })
    void optionsOfTheUserReplaceTheDefaults(String variable, String options, String expected) throws IOException {
        String flags = shell.run(
                "SYNOD_OPTS=\"$SYNOD_OPTS -XX:+PrintCommandLineFlags -version\" tarball/bin/synod server 2>/dev/null",
                Map.of(variable, options));
        assertThat(flags.replace("-XX:", "").split("\\s+", -1)).contains(expected.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource({"tarball/share", "package/usr/share"})
    void manualPageAndCompletionKnowTheCommands(String share) throws IOException {
        String page = shell.run("gzip -dc " + share + "/man/man1/synod.1.gz", Map.of());
        assertThat(page).startsWith(".TH SYNOD 1 ").contains("\n.SS synod member list\n", "\\fB\\-\\-json\\fR");
        assertThat(page).doesNotContain("%n", "${", System.getProperty("user.dir"));
        for (Verb verb : Verbs.ALL) {
            if (verb.command() != null && verb.group() == Verb.Group.ZNODES) {
                assertThat(page).contains("\n.SS synod " + verb.name().replace("-", "\\-") + "\n");
            }
        }
        String completed = shell.run("set +e; . " + share + """
                /bash-completion/completions/synod
                COMP_LINE='synod ense' COMP_WORDS=(synod ense) COMP_CWORD=1
                _complete_synod
                echo "${COMPREPLY[*]}"
                """, Map.of());
        assertThat(completed).isEqualTo("ensemble\n");
    }

    @Test
    void tarballHasTheSchemaAndExamplesThatRunWithItsJars() throws IOException {
        assertThat(folder.resolve("tarball/share/locks.proto")).content().contains("service Locks");
        assertThat(shell.run("cd tarball; find examples", Map.of()).lines())
                .contains(
                        "examples/pom.xml", "examples/locks/report_job.py", "examples/testing/LeaderElectionTest.java")
                .noneMatch(name -> name.contains("/target"));
        assertThat(shell.run(
                        "tarball/examples/course/run CircuitBreaker",
                        Map.of("SYNOD_BASE_PORT", String.valueOf(Ports.rows(0)))))
                .contains("breaker: CLOSED -> OPEN");
    }

    @ParameterizedTest
    @CsvSource({"tarball", "package/usr/share/synod"})
    void linksOfThePagesLeadToInstalledFiles(String home) throws IOException {
        List<Path> pages;
        try (Stream<Path> files = Files.walk(folder.resolve(home))) {
            pages = files.filter(file -> file.toString().matches(".*\\.(md|html)"))
                    .toList();
        }
        assertThat(pages).contains(folder.resolve(home + "/README.md"), folder.resolve(home + "/site/index.html"));
        for (Path page : pages) {
            Pattern links = page.toString().endsWith(".md") ? MARKDOWN_LINK : HTML_LINK;
            for (MatchResult link :
                    links.matcher(Files.readString(page)).results().toList()) {
                if (!link.group(1).matches("(https?|data):.*")) {
                    assertThat(page.resolveSibling(link.group(1)).normalize())
                            .as("a link in %s", page)
                            .startsWith(folder.resolve(home))
                            .exists();
                }
            }
        }
    }
}
