package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import synod.server.process.EventFiles;
import synod.testkit.Await;
import synod.testkit.FileTrees;

/** The files of a server give no rights to "others". */
@Tag("full")
@EnabledOnOs(OS.LINUX)
final class DataModesTest extends ApiTestCase {
    private static final String MODE = "unix:mode";

    private Server startWithAllFiles() throws IOException {
        return alone("dataLogDir=" + folder.resolve("log") + "\naudit.enable=true\nsynod.audit.file="
                + folder.resolve("audit") + "\n");
    }

    private void write(Server server, String name) {
        ok(server, admin, "POST tree/" + name, name);
        Await.until(() -> Files.exists(folder.resolve("audit")) && has(folder.resolve("audit"), name));
    }

    private static boolean has(Path file, String text) throws IOException {
        return Files.isRegularFile(file)
                && Files.readString(file, StandardCharsets.ISO_8859_1).contains(text);
    }

    private static String modeOf(Path path) throws IOException {
        return Integer.toOctalString((Integer) Files.getAttribute(path, MODE) % (1 << 12));
    }

    @Test
    void newFilesWithDataAreClosed() throws IOException {
        Server server = startWithAllFiles();
        write(server, "marker");
        assertThat(get(ports(server).adminPort(), "/commands/snapshot?streaming=false", "*/*\r\n" + admin))
                .startsWith("HTTP/1.1 200");
        new EventFiles(folder.resolve("synod")).write("marker".getBytes(StandardCharsets.UTF_8));
        close(server);

        for (Path open : FileTrees.openToOthers(folder)) {
            assertThat(has(open, "marker")).as("%s has data", open).isFalse();
        }
        for (String root : List.of("synod", "log/synod")) {
            assertThat(FileTrees.openToOthers(folder.resolve(root))).noneMatch(Files::isDirectory);
        }
    }

    @Test
    void startClosesTheFilesOfAnEarlierReleaseAndKeepsTheRightsOfTheGroup() throws IOException {
        close(startWithAllFiles());
        Path aside = Files.writeString(
                Files.createDirectories(folder.resolve("log/synod-aside/1")).resolve("copy"), "");
        Path rotated = Files.writeString(folder.resolve("audit.1"), "");
        Path unrelated = Files.writeString(folder.resolve("unrelated"), "");
        Files.createSymbolicLink(folder.resolve("synod/link"), unrelated);
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) {
                Files.setAttribute(file, MODE, Integer.parseInt(Files.isDirectory(file) ? "2775" : "664", 8));
            }
        }

        write(startWithAllFiles(), "second");

        for (String directory :
                List.of("synod", "synod/snapshots", "log/synod", "log/synod/journal", "log/synod-aside")) {
            assertThat(modeOf(folder.resolve(directory))).as(directory).isEqualTo("2770");
        }
        assertThat(FileTrees.openToOthers(folder.resolve("log/synod/journal")))
                .noneMatch(file -> file.toFile().length() > 4096);
        assertThat(List.of(modeOf(aside), modeOf(rotated))).containsOnly("660");
        assertThat(List.of(modeOf(folder), modeOf(unrelated))).containsExactly("2775", "664");
    }
}
