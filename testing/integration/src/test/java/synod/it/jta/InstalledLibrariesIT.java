package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import synod.it.releases.Release;
import synod.testkit.JavaCommand;
import synod.testkit.Ports;

/**
 * Installs the libraries into an empty Maven repository, and builds and runs a copy of {@code examples} with them. The artifacts of
 * other projects come from the repository of this build, which has them because it has built the examples too. The examples of
 * the last release, compiled against its libraries, run with the same jars.
 */
@Tag("full")
@ExtendWith(Machines.Removal.class)
final class InstalledLibrariesIT {
    private static final String VERSION = System.getProperty("synod.version", "");
    private static final List<String> LIBRARIES = List.of(
            "libraries/protocol",
            "libraries/resilience",
            "libraries/client",
            "libraries/jta",
            "libraries/lock-protocol",
            "libraries/lock-verifier",
            "libraries/lock-client",
            "server/embedded");
    private static final List<String> USED_BY_EMBEDDED =
            List.of("core/consensus", "core/storage", "core/replica", "server/server");
    private static final List<String> INSTALLED =
            Stream.concat(LIBRARIES.stream(), USED_BY_EMBEDDED.stream()).toList();

    /** The mirror replaces all repositories. It stands for one of releases, so it supplies no snapshot of Synod. */
    private static final String SETTINGS = """
            <settings>
              <localRepository>%s</localRepository>
              <mirrors><mirror><id>others</id><mirrorOf>*</mirrorOf><url>%s</url></mirror></mirrors>
            </settings>
            """;

    private static final String INSTALLER = """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <groupId>test</groupId><artifactId>installer</artifactId><version>1</version><packaging>pom</packaging>
              <build><plugins><plugin>
                <artifactId>maven-install-plugin</artifactId><version>3.1.4</version>
                <executions>%s</executions>
              </plugin></plugins></build>
            </project>
            """;

    private static final String RELEASED = "released";

    /** The working directories, each with a built folder {@code examples}. */
    static final List<String> BUILDS = List.of(".", RELEASED);

    @TempDir
    private static Path folder;

    @BeforeAll
    static void installAndBuild() throws Exception {
        Path others = Path.of(System.getProperty("synod.repository", ""));
        Files.writeString(
                folder.resolve("settings.xml"), SETTINGS.formatted(folder.resolve("repository"), others.toUri()));
        StringBuilder executions =
                new StringBuilder(install(".", "pom.xml", "") + install("libraries/bom", "pom.xml", ""));
        for (String module : INSTALLED) {
            String attached = Machines.ROOT.resolve(module) + "/target/attached/" + baseName(module);
            executions.append(install(
                    module,
                    "target/" + baseName(module) + ".jar",
                    "<sources>%1$s-sources.jar</sources><javadoc>%1$s-javadoc.jar</javadoc>".formatted(attached)));
        }
        Files.writeString(folder.resolve("installer.xml"), INSTALLER.formatted(executions));
        Matcher hello = Pattern.compile("```java\\n([^`]+class Hello[^`]+)```")
                .matcher(Files.readString(Machines.ROOT.resolve("docs/develop/java.md")));
        assertThat(hello.find()).isTrue();
        Files.writeString(Files.createDirectory(folder.resolve("examples")).resolve("Hello.java"), hello.group(1));
        run(".", """
                (cd "$ROOT/examples" && tar -c --exclude=target .) | tar -x -C examples
                mvn -B -q -gs settings.xml -s settings.xml -f installer.xml validate
                mvn -B -q -gs settings.xml -s settings.xml -f examples/pom.xml package
                """, Map.of("ROOT", Machines.ROOT.toString()));
        buildReleasedExamples();
    }

    private static void buildReleasedExamples() throws Exception {
        Path target = Files.createDirectories(folder.resolve(RELEASED).resolve("examples/target"));
        Release.LAST.compileExamples(target.resolve("classes"));
        assertThat(target.resolve("classes/synod"))
                .as("classes of the released libraries")
                .doesNotExist();
        run(RELEASED, """
                cp ../examples/pom.xml examples
                cp -R ../examples/target/lib examples/target
                cp -R examples/target/classes examples/target/test-classes
                cp ../examples/target/classes/Hello*.class examples/target/classes
                mvn -B -q -gs ../settings.xml -s ../settings.xml -f examples/pom.xml surefire:test
                """, Map.of());
    }

    private static String install(String module, String file, String attached) {
        Path home = Machines.ROOT.resolve(module);
        return """
                <execution>
                  <id>%s</id><phase>validate</phase><goals><goal>install-file</goal></goals>
                  <configuration><file>%s</file><pomFile>%s</pomFile>%s</configuration>
                </execution>
                """.formatted(module, home.resolve(file), home.resolve("pom.xml"), attached);
    }

    private static String artifact(String module) {
        return module.substring(module.indexOf('/') + 1);
    }

    private static String baseName(String module) {
        return artifact(module) + "-" + VERSION;
    }

    private static String run(String build, String script, Map<String, String> variables) throws Exception {
        String prelude = """
                export PATH='%s'"%s$PATH" CLASSPATH='examples/target/classes:examples/target/lib/*'
                export JDK_JAVA_OPTIONS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
                synod() { %s "$@"; }
                """.formatted(Path.of(Program.JAVA).getParent(), File.pathSeparator, Machines.synodCommand());
        Path output = Files.createTempFile(folder.resolve(build), "output", ".txt");
        return new Program(output, variables, List.of("sh", "-ec", prelude + script)).finish();
    }

    private static List<String> entries(String module, String suffix) throws IOException {
        Path jar = folder.resolve(Path.of("repository", "synod", artifact(module), VERSION, baseName(module) + suffix));
        try (JarFile file = new JarFile(jar.toFile())) {
            return file.stream().map(JarEntry::getName).toList();
        }
    }

    @ParameterizedTest
    @FieldSource("INSTALLED")
    void moduleHasLicenceSourcesAndJavadoc(String module) throws IOException {
        assertThat(entries(module, ".jar")).contains("META-INF/LICENSE");
        assertThat(entries(module, "-sources.jar"))
                .contains("META-INF/LICENSE")
                .anyMatch(name -> name.endsWith(".java"));
        assertThat(entries(module, "-javadoc.jar")).anyMatch(name -> name.matches("synod/.*/package-summary.html"));
    }

    @ParameterizedTest
    @FieldSource("LIBRARIES")
    void libraryIsInTheBom(String module) {
        assertThat(Machines.ROOT.resolve("libraries/bom/pom.xml")).content().contains(">" + artifact(module) + "<");
    }

    @Test
    void applicationGetsNoNettyAndNoServer() throws IOException {
        try (Stream<Path> jars = Files.list(folder.resolve("examples/target/lib"))) {
            assertThat(jars.map(jar -> jar.getFileName().toString()))
                    .contains("lock-client-" + VERSION + ".jar")
                    .noneMatch(name -> name.matches("(netty|logback|consensus|replica|server)-.*"))
                    .filteredOn(name -> name.startsWith("guava-"))
                    .singleElement()
                    .asString()
                    .endsWith("-jre.jar");
        }
    }

    @ParameterizedTest
    @FieldSource("BUILDS")
    void exampleTestsPassWithEmbeddedServers(String build) {
        assertThat(folder.resolve(build).resolve("examples/target/surefire-reports/LeaderElectionTest.txt"))
                .content()
                .containsPattern("Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0");
    }

    @ParameterizedTest
    @FieldSource("BUILDS")
    void clientAndLockExamplesRun(String build) throws Exception {
        String port = Integer.toString(Ports.free());
        String locks = Integer.toString(Ports.free());
        Path configuration = Files.write(
                folder.resolve(build).resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + folder.resolve(build).resolve("data"),
                        "clientPortAddress=127.0.0.1",
                        "clientPort=" + port,
                        "admin.enableServer=false",
                        "synod.locks.port=" + locks));
        List<String> command = JavaCommand.ofSynod();
        command.addAll(List.of("server", configuration.toString()));
        try (Program server = new Program(folder.resolve(build).resolve("server.log"), Map.of(), command)) {
            server.awaitOutput("ready: serving clients");
            // The JVM starts only if the names of the modules are right, and no two of them share a package.
            String output = run(
                    build,
                    """
                    synod create /app
                    java -p "$(ls examples/target/lib/*-$VERSION.jar | paste -s -d : -)" --add-modules \\
                        synod.protocol,synod.resilience,synod.client,synod.jta,synod.lock.protocol,synod.lock.verifier,synod.lock.client \\
                        Hello "$SYNOD_SERVER/app"
                    echo "stored $(synod get /app/hello)"
                    java ReportJob "$SYNOD_LOCKS"
                    synod locks keys > keys.txt
                    synod lock jobs/report -- java FencedFile keys.txt report.txt hello
                    """,
                    Map.of(
                            "VERSION",
                            VERSION,
                            "SYNOD_SERVER",
                            "127.0.0.1:" + port,
                            "SYNOD_LOCKS",
                            "127.0.0.1:" + locks));
            assertThat(output).contains("stored world", "holding jobs/report", "written");
        }
    }

    @ParameterizedTest
    @FieldSource("BUILDS")
    void transactionExamplesRun(String build) throws Exception {
        Machines machines = Machines.get();
        String output = run(
                build,
                """
                java DerbyTransfer init
                java DerbyTransfer check
                java SpringOrders "$POSTGRES" "$MARIADB"
                java AgroalPools "$POSTGRES" "$MARIADB"
                """,
                Map.of("SYNOD_SERVER", machines.servers, "POSTGRES", machines.postgres, "MARIADB", machines.mariadb));
        assertThat(output).contains("total 0", "orders 1, stock 9, attempts 2", "committed 10 rows in each database");
    }

    /** It starts its own servers, so it needs their jars too. */
    @Test
    void releasedCircuitBreakerRuns() throws Exception {
        String output = run(
                RELEASED,
                "mkdir servers && java -cp \"examples/target/classes:$JARS\" CircuitBreaker servers $PORT",
                Map.of("JARS", System.getProperty("java.class.path"), "PORT", String.valueOf(Ports.rows(0))));
        assertThat(output).contains("breaker: CLOSED -> OPEN", "breaker: HALF_OPEN -> CLOSED");
    }
}
