package synod.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.condition.OS.LINUX;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the class archive of {@code bin/synod} never keeps a server from starting. Java is real, and the server of the release only
 * prints a word.
 */
@EnabledOnOs(LINUX)
@Tag("full")
class LauncherArchiveTest {
    private static final String STARTED = "started\n";
    private static final String LOG_CLASSES = "-Xlog:class+load";
    private static final String FROM_ARCHIVE = "synod.server.Main source: shared objects file";
    private static final int PAGE_BYTES = 4_096;

    @TempDir
    static Path home;

    private static Path archive = Path.of("");
    private static byte[] intact = new byte[0];

    private enum Damage {
        ZEROS_IN_SECOND_HALF,
        ZEROS_IN_FIRST_HALF_AFTER_HEADER,
        ZEROS_IN_LAST_TWENTIETH,
        TRUNCATED,
        TRUNCATED_IN_HEADER,
        GARBAGE,
        GARBAGE_AFTER_HEADER,
        OTHER_JAVA;

        byte[] of(byte[] original) {
            byte[] bytes = original.clone();
            int half = bytes.length / 2;
            switch (this) {
                case ZEROS_IN_SECOND_HALF -> Arrays.fill(bytes, half, bytes.length, (byte) 0);
                case ZEROS_IN_FIRST_HALF_AFTER_HEADER -> Arrays.fill(bytes, PAGE_BYTES, half, (byte) 0);
                case ZEROS_IN_LAST_TWENTIETH -> Arrays.fill(bytes, bytes.length / 20 * 19, bytes.length, (byte) 0);
                case TRUNCATED -> bytes = Arrays.copyOf(bytes, half);
                case TRUNCATED_IN_HEADER -> bytes = Arrays.copyOf(bytes, 100);
                case GARBAGE -> new Random(1).nextBytes(bytes);
                case GARBAGE_AFTER_HEADER -> {
                    new Random(1).nextBytes(bytes);
                    System.arraycopy(original, 0, bytes, 0, PAGE_BYTES);
                }
                case OTHER_JAVA -> {
                    String header = new String(bytes, 0, PAGE_BYTES, StandardCharsets.ISO_8859_1);
                    bytes[header.indexOf(System.getProperty("java.vm.version"))]++;
                }
            }
            return bytes;
        }
    }

    @BeforeAll
    static void installAndTrain() throws Exception {
        Files.createDirectory(home.resolve("bin"));
        Files.copy(Path.of("..", "..", "bin", "synod"), home.resolve("bin/synod"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.writeString(home.resolve("bin/dns.security"), "");
        Path source = Files.writeString(home.resolve("Main.java"), """
                package synod.server;

                public class Main {
                    public static void main(String[] arguments) {
                        Runnable print = () -> System.out.println("started");
                        print.run();
                    }

                    public static void premain(String options) {}
                }

                class TrainingRun extends Main {}
                """);
        String classes = home.resolve("classes").toString();
        runTool("javac", "-proc:none", "-cp", classes, "-d", classes, source.toString());
        Path lib = Files.createDirectory(home.resolve("lib"));
        runTool("jar", "-cf", lib.resolve("cli-1.jar").toString(), "-C", classes, ".");
        Path manifest = Files.writeString(home.resolve("manifest"), "Premain-Class: synod.server.Main\n");
        runTool("jar", "-cfm", home.resolve("agent.jar").toString(), manifest.toString());

        assertThat(startServer(home.resolve("cache"), "")).isEqualTo(STARTED);

        try (Stream<Path> files = Files.list(home.resolve("cache"))) {
            archive = files.findAny().orElseThrow();
        }
        intact = Files.readAllBytes(archive);
        assertThat(intact).isNotEmpty();
    }

    @BeforeEach
    void repairArchive() throws IOException {
        replaceArchive(intact);
    }

    /** Java creates the file without the permission to write it. */
    private static void replaceArchive(byte[] content) throws IOException {
        Files.delete(archive);
        Files.write(archive, content);
    }

    private static void runTool(String name, String... arguments) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }

    private static String startServer(String options) throws IOException, InterruptedException {
        return startServer(home.resolve("cache"), options);
    }

    /** Returns all output. A training run in the background inherits the descriptor 3, so {@code cat} waits for its end. */
    private static String startServer(Path cache, String options) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "sh bin/synod server 2>&1 3>&1 | cat");
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("SYNOD_CACHE", cache.toString());
        builder.environment().put("SYNOD_OPTS", options);
        Process process = builder.directory(home.toFile()).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isZero();
        return output;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-javaagent:agent.jar", "-Dcom.sun.management.jmxremote=false", "-Xmx4g"})
    void intactArchiveIsUsed(String option) throws Exception {
        assertThat(startServer(LOG_CLASSES + " " + option)).contains(FROM_ARCHIVE, STARTED);
    }

    @ParameterizedTest
    @EnumSource
    void damagedArchiveIsIgnoredSilently(Damage damage) throws Exception {
        replaceArchive(damage.of(intact));

        assertThat(startServer("")).isEqualTo(STARTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseZGC", "-XX:-UseCompressedOops", "-XX:ObjectAlignmentInBytes=16"})
    void archiveForAnotherObjectLayoutIsIgnoredSilently(String option) throws Exception {
        assertThat(startServer(option)).isEqualTo(STARTED);
    }

    /** The name of an archive covers only the minute in which the jar has changed. */
    @Test
    void archiveOfOtherJarsIsIgnored() throws Exception {
        Path jar = home.resolve("lib/cli-1.jar");
        FileTime time = Files.getLastModifiedTime(jar);
        long seconds = time.toMillis() / 1_000;
        Files.setLastModifiedTime(jar, FileTime.fromMillis((seconds ^ 1) * 1_000));
        try {
            assertThat(startServer(LOG_CLASSES)).contains(STARTED).doesNotContain(FROM_ARCHIVE);
            assertThat(archive).hasBinaryContent(intact);
        } finally {
            Files.setLastModifiedTime(jar, time);
        }
    }

    @Test
    void staleArchivesAreDeletedAsFarAsPossible(@TempDir Path cache) throws Exception {
        for (String name : List.of("server-1.jsa", "server-2.aot", "server-2.aot.77.config", "server-3.log")) {
            Files.writeString(cache.resolve(name), "old");
        }
        Files.createDirectories(cache.resolve("server-4.jsa/kept"));

        assertThat(startServer(cache, "")).isEqualTo(STARTED);

        assertThat(cache.toFile().list())
                .containsExactlyInAnyOrder(archive.getFileName().toString(), "server-3.log", "server-4.jsa");
    }
}
