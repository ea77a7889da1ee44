package synod.it.consumers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.it.jta.Program;

/**
 * Builds the Maven repository of a release in a copy of the checkout, deletes the copy, and uses the repository with the blocks of
 * {@code docs/develop/java.md}. No build sees an artifact of Synod from another place.
 */
@Tag("full")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class MavenRepositoryIT {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path GRADLE = Path.of("target/gradle").toAbsolutePath();
    private static final String VERSION = System.getProperty("synod.version", "");

    private static final String POM = """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <groupId>shop</groupId><artifactId>shop</artifactId><version>1</version>
              <properties><maven.compiler.release>25</maven.compiler.release></properties>
              %s
            </project>
            """;

    /** The additions to the block of the manual: all other libraries, and the tests of the examples. */
    private static final String GRADLE_BUILD = """
            plugins { java }
            %s
            dependencies {
                listOf("jta", "lock-client", "lock-verifier", "resilience").forEach { implementation("synod:$it") }
                testImplementation("synod:embedded")
                testImplementation("org.apache.curator:curator-recipes:5.9.0")
                testImplementation("org.junit.jupiter:junit-jupiter:6.1.3")
                testRuntimeOnly("org.junit.platform:junit-platform-launcher")
            }
            tasks.test {
                useJUnitPlatform()
                testLogging { events("passed", "failed") }
            }
            """;

    @TempDir
    private static Path folder;

    @BeforeAll
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    static void release() throws Exception {
        assertThat(VERSION)
                .as("the profile full sets synod.version and synod.repository")
                .isNotEmpty();
        run(folder, """
                mkdir checkout
                (cd "$ROOT" && git ls-files -z --cached --others --exclude-standard | tar -c --null -T -) | tar -x -C checkout
                checkout/.ci/release libraries
                mv checkout/target/release checkout/examples .
                rm -rf checkout
                cd release
                sha256sum --check SHA256SUMS
                """);
    }

    /** Returns the first block of the manual that has this language and this text. */
    private static String block(String language, String text) throws IOException {
        return Pattern.compile("(?ms)^```" + language + "\n(.*?)^```$")
                .matcher(Files.readString(ROOT.resolve("docs/develop/java.md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }

    /** Creates a project with the unpacked repository, and with the first program of the manual. */
    private static Path project(String name) throws Exception {
        Path home = folder.resolve(name);
        Files.writeString(
                Files.createDirectories(home.resolve("src/main/java")).resolve("Hello.java"),
                block("java", "class Hello"));
        run(home, "cp ../release/*-maven.tar.gz .\n" + block("sh", "-maven.tar.gz"));
        PrivateRepository.createWithoutSynod(
                home.resolve("local"), Path.of(System.getProperty("synod.repository", "")));
        return home;
    }

    private static String run(Path directory, String script) throws Exception {
        Map<String, String> variables = Map.of(
                "ROOT", ROOT.toString(),
                "GRADLE", GRADLE.toString(),
                "JAVA_HOME", System.getProperty("java.home"),
                "JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
        try (Program program = new Program(directory.resolve("output.log"), variables, List.of("sh", "-ec", script))) {
            return program.finish(Duration.ofMinutes(20));
        }
    }

    @Test
    void mavenFindsTheClientWithItsSourcesAndJavadoc() throws Exception {
        Path home = project("with maven");
        Files.writeString(home.resolve("pom.xml"), POM.formatted(block("xml", "<repositories>")));
        run(home, """
                mvn -B -q "-Dmaven.repo.local=$PWD/local" compile
                ls maven/synod/client/*/*-sources.jar maven/synod/client/*/*-javadoc.jar
                """);
        assertThat(home.resolve("target/classes/Hello.class")).exists();
    }

    @Test
    void examplesBuildAndPassNextToTheRepository() throws Exception {
        String output = run(project("with examples"), """
                cp -R ../examples .
                mvn -B -ntp "-Dmaven.repo.local=$PWD/local" -f examples/pom.xml package
                mvn -B -q "-Dmaven.repo.local=$PWD/local" -f examples/spring-boot/pom.xml compile
                """);
        assertThat(output)
                .containsPattern("Tests run: [1-9], Failures: 0, Errors: 0, Skipped: 0.* in LeaderElectionTest")
                .containsPattern("Tests run: [1-9], Failures: 0, Errors: 0, Skipped: 0.* in FencedLeaderTest");
    }

    @Test
    void gradleFindsAllLibrariesAndPassesTheTestsOfTheExamples() throws Exception {
        assumeTrue(Files.isExecutable(GRADLE.resolve("bin/gradle")), "needs .ci/install gradle");
        Path home = project("with gradle");
        Files.writeString(home.resolve("settings.gradle.kts"), "rootProject.name = \"shop\"\n");
        Files.writeString(home.resolve("build.gradle.kts"), GRADLE_BUILD.formatted(block("kotlin", "repositories")));
        // Gradle caches no artifact of a file repository, so its home can stay for the downloads.
        String output = run(home, """
                mkdir -p src/test/java
                cp ../examples/locks/*.java src/main/java
                cp ../examples/testing/*.java src/test/java
                "$GRADLE/bin/gradle" --no-daemon --console=plain --gradle-user-home "$GRADLE/home" test
                """);
        assertThat(output)
                .containsPattern("LeaderElectionTest > .* PASSED")
                .containsPattern("FencedLeaderTest > .* PASSED");
    }
}
