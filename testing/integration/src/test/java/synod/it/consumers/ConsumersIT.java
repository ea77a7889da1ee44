package synod.it.consumers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.it.jta.Program;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.Shape;

/** Builds the applications in {@code src/test/consumers} outside this build, with each profile of their pom, and runs them. */
@Tag("full")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@ExtendWith(ClusterLogs.class)
final class ConsumersIT {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final String VERSION = System.getProperty("synod.version", "");
    private static final Map<String, String> RESULTS = Map.of(
            "client", "read 42",
            "embedded", "read 42 after a failover",
            "jta", "sums 42 and 42",
            "locks", "app leads, verified true",
            "resilience", "OPEN after 42 fallbacks",
            "spring", "rows [2, 2], exempt false, UP then FAILING; rows [2, 2], exempt true, UP then FAILING");

    @TempDir
    private Path folder;

    @Test
    void librariesWorkWithSpringBoot() throws Exception {
        librariesWorkWith("spring-boot");
    }

    @ParameterizedTest
    @ValueSource(strings = {"protobuf-3", "protobuf-4", "quarkus", "google-cloud", "fat-jar", "module-path"})
    void librariesWorkWith(String profile) throws Exception {
        build(profile);
        int lockPort = Ports.free();
        List<String> settings = List.of("synod.locks.port=" + lockPort, "maxSessionTimeout=" + Cluster.SESSION_MILLIS);
        try (Cluster cluster = Cluster.start(new Shape(Product.SYNOD, 1), 500, settings)) {
            List<String> servers = List.of(cluster.connectString(), "127.0.0.1:" + lockPort);
            assertAll(
                    profile,
                    RESULTS.keySet().stream()
                            .sorted()
                            .filter(application -> !application.equals("spring") || profile.equals("spring-boot"))
                            .map(application -> () -> check(profile, application, servers)));
        }
    }

    private void build(String profile) throws Exception {
        Path repository = folder.resolve("repository");
        assertThat(VERSION)
                .as("the profile full sets synod.version and synod.repository")
                .isNotEmpty();
        PrivateRepository.create(repository, Path.of(System.getProperty("synod.repository", "")), ROOT, VERSION);
        run(
                folder,
                List.of(
                        "cp",
                        "-R",
                        Path.of("src/test/consumers").toAbsolutePath().toString(),
                        "."));
        for (String application : RESULTS.keySet()) {
            Path descriptor = folder.resolve(Path.of("consumers", application, "module-info.java"));
            if (profile.equals("module-path") && Files.exists(descriptor)) {
                Files.move(descriptor, descriptor.resolveSibling("src/module-info.java"));
            }
        }
        run(
                folder.resolve("consumers"),
                List.of(
                        "mvn",
                        "-B",
                        "-q",
                        "-P" + profile,
                        "-Dprofile=" + profile,
                        "-Dmaven.repo.local=" + repository,
                        "-Dsynod.version=" + VERSION,
                        optionFromPom("protoc.version"),
                        optionFromPom("protobuf.version"),
                        "package"));
    }

    private static String optionFromPom(String property) throws IOException {
        return "-D" + property + "="
                + Pattern.compile("<" + property + ">(.*)<")
                        .matcher(Files.readString(ROOT.resolve("pom.xml")))
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group(1);
    }

    private void check(String profile, String application, List<String> servers) throws Exception {
        Path target = folder.resolve("consumers").resolve(application).resolve("target");
        String jars = "app.jar" + File.pathSeparator + "dependency";
        List<String> command = new ArrayList<>(List.of(Program.JAVA, "-Xmx256m"));
        command.addAll(
                switch (profile) {
                    case "fat-jar" -> List.of("-cp", "app.jar", "app.Main");
                    case "module-path" -> List.of("-p", jars, "-m", "app/app.Main");
                    default -> List.of("-cp", jars + "/*", "app.Main");
                });
        command.addAll(servers);
        assertThat(Linkage.missingIn(PrivateRepository.list(target.resolve("dependency"))))
                .as(application)
                .isEmpty();
        assertThat(run(target, command))
                .as(application)
                .contains(RESULTS.get(application))
                .doesNotContain("Exception in thread");
    }

    private static String run(Path directory, List<String> command) throws Exception {
        Map<String, String> environment = Map.of("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        try (Program program = new Program(directory.resolve("output.log"), environment, command)) {
            return program.finish();
        }
    }
}
