package synod.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.locks.v1.LocksGrpc;

/** Uses the built jar as an application does: with the older Netty of Apache's client, no gRPC and no logging backend. */
class EmbeddedExampleIT {
    private static final Path EXAMPLE = Path.of("../../examples/testing/LeaderElectionTest.java");

    /** The jars that the pom does not pass on, or that the application has in another version. */
    private static final String NOT_PASSED_ON =
            "(server|embedded|code-rules|netty|lz4|clickhouse|logback|junit|opentest4j|surefire"
                    + "|lock-(gateway|protocol|client)|grpc|protobuf|perfmark)-.*";

    @Test
    void jarBringsNothingThatCouldReplaceAPartOfTheApplication() throws IOException {
        try (JarFile jar = new JarFile(jar().toFile())) {
            assertThat(jar.stream().map(JarEntry::getName))
                    .contains("synod/server/Server.class", "synod/shaded/io/netty/channel/Channel.class")
                    .allMatch(name -> name.startsWith("synod/") || name.startsWith("META-INF/"))
                    .noneMatch(name -> name.startsWith("META-INF/services/"));
        }
    }

    /** The library of LZ4 finds its classes by their names, which the build changes. */
    @Test
    void jarHasTheClassesForCompression() throws Exception {
        URL[] alone = {jar().toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(alone, ClassLoader.getPlatformClassLoader())) {
            assertThat(Class.forName("synod.server.gateway.keeper.CompressedBlocks", true, loader)
                            .getClassLoader())
                    .isSameAs(loader);
            assertThat(loader.findResource("synod/shaded/com/clickhouse/data/ClickHouseCityHash.class"))
                    .isNotNull();
        }
    }

    @Test
    void jarWritesAndReadsJsonWithoutAnotherLibrary() throws Exception {
        URL[] alone = {jar().toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(alone, ClassLoader.getPlatformClassLoader())) {
            Object read = loader.loadClass("synod.server.json.JsonReader")
                    .getMethod("parse", String.class)
                    .invoke(null, "{\"a\": [1]}");
            assertThat(loader.loadClass("synod.server.json.Json")
                            .getMethod("compact", Object.class)
                            .invoke(null, read))
                    .isEqualTo("{\"a\":[1]}");
        }
    }

    /** The build changes each text that looks like the name of a class, and the name of the service is one. */
    @Test
    void jarHasTheLockServiceUnderItsUsualName() throws Exception {
        URL[] alone = {jar().toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(alone, ClassLoader.getPlatformClassLoader())) {
            Object method = loader.loadClass("synod.shaded." + LocksGrpc.class.getName())
                    .getMethod("getCallsMethod")
                    .invoke(null);
            assertThat(method)
                    .hasFieldOrPropertyWithValue(
                            "fullMethodName", LocksGrpc.getCallsMethod().getFullMethodName());
        }
    }

    @Test
    @Tag("full")
    void examplePasses(@TempDir Path folder) throws Exception {
        String classPath = classPath(folder);
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                classPath,
                                "-d",
                                folder.toString(),
                                EXAMPLE.toString()))
                .isZero();
        Path output = folder.resolve("output");
        Process test = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        "org.junit.platform.console.ConsoleLauncher",
                        "execute",
                        "--select-class=LeaderElectionTest")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean hasEnded = test.waitFor(5, TimeUnit.MINUTES);
            assertThat(Files.readString(output)).contains(" 4 tests successful", "No SLF4J providers were found");
            assertThat(hasEnded).isTrue();
            assertThat(test.exitValue()).isZero();
        } finally {
            test.destroyForcibly();
        }
    }

    private static Path jar() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("target"))) {
            return files.filter(file -> file.toFile().getName().matches("embedded-[\\d.]+(-SNAPSHOT)?\\.jar"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** The libraries of the application come first, as with a build that has chosen their versions. */
    private static String classPath(Path classes) throws IOException {
        List<String> entries = new ArrayList<>(List.of(classes.toString()));
        try (Stream<Path> files = Files.list(Path.of("target/application-lib"))) {
            files.map(Path::toString).forEach(entries::add);
        }
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry ->
                        entry.endsWith(".jar") && !new File(entry).getName().matches(NOT_PASSED_ON))
                .forEach(entries::add);
        entries.add(jar().toString());
        return String.join(File.pathSeparator, entries);
    }
}
