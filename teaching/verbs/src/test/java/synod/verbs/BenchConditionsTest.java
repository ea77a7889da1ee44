package synod.verbs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import synod.bench.BenchCommand;
import synod.kernel.JsonPart;
import synod.server.json.JsonReader;

/** Runs two rows of {@code bench conditions} with real servers. It checks only minimum times, which no load can break. */
@Tag("full")
@EnabledOnOs(OS.LINUX)
final class BenchConditionsTest {
    @TempDir
    Path home;

    @Test
    void theLinksAndTheDisksReachTheClientsAndNothingRemains() throws IOException {
        offerOwnClassesAsServer();
        List<ProcessHandle> before = ProcessHandle.current().children().toList();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        String words = "conditions --json --systems synod --rounds 1 --parallel 2 long-links slow-disks"
                + " --java-options -XX:TieredStopAtLevel=1 --home";
        int code = BenchCommand.run(
                Stream.concat(Stream.of(words.split(" ", -1)), Stream.of(home.toString()))
                        .toArray(String[]::new),
                new PrintStream(out, true, StandardCharsets.UTF_8));

        String text = out.toString(StandardCharsets.UTF_8);
        assertThat(code).as(text).isZero();
        List<JsonPart> rows = new JsonPart(JsonReader.parse(text)).at("rows").list();
        assertThat(rows).hasSize(2).allSatisfy(row -> {
            JsonPart round = row.at("systems").list().get(0).at("rounds").list().get(0);
            assertThat(round.decimal("slowestWriteSeconds")).as(text).isGreaterThan(0.22);
            assertThat(round.decimal("lockFreeSeconds")).as(text).isGreaterThan(2);
        });
        assertThat(home.resolve("target/bench")).isEmptyDirectory();
        assertThat(ProcessHandle.current().children()).isSubsetOf(before);
    }

    /** Makes a built checkout whose only jar names the class path of this test. The empty archive saves a training run. */
    private void offerOwnClassesAsServer() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                                .map(entry -> Path.of(entry).toUri().toString())
                                .collect(Collectors.joining(" ")));
        Path lib = Files.createDirectories(home.resolve("server/cli/target/lib"));
        new JarOutputStream(Files.newOutputStream(lib.resolve("all.jar")), manifest).close();
        Files.createFile(lib.resolveSibling("bench-" + Runtime.version().feature() + ".jsa"));
    }
}
