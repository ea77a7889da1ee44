package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.server.config.PropertiesText;
import synod.server.config.ServerConfiguration;
import synod.server.data.DataFolder;
import synod.server.process.Endings;
import synod.server.process.HostEnvironment;
import synod.testkit.FourLetters;
import synod.testkit.Ports;

/**
 * Starts a server with each of several {@code zoo.cfg} files in the style of public images, charts, operators and guides. A
 * test in {@code integration} checks that Apache ZooKeeper accepts the same files.
 *
 * <p>A first line {@code # myid N} contains the number of the server. The text after the line {@code # dynamic} is the
 * content of the file that {@code dynamicConfigFile} names.
 */
@Timeout(120)
@Tag("full")
final class PublicConfigurationsTest {
    private static final Path FILES = Path.of("src", "test", "resources", "public-configurations");
    private static final String DYNAMIC = "# dynamic\n";
    private static final Pattern MYID = Pattern.compile("^# myid ([0-9]+)\n");

    @TempDir
    Path folder;

    static List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(FILES)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void serverStartsAndServesClients(String name) throws IOException {
        int clientPort = Ports.free();
        Path file = write(name, clientPort);
        ServerConfiguration read = Features.ALL
                .parser()
                .parse(PropertiesText.read(file), file.toString(), new TreeMap<>(), DataFolder::readMyId);
        Endings endings = new Endings();
        try (Server server = Server.start(read, Features.ALL, endings, HostEnvironment.real())) {
            assertThat(server.clientPort()).isEqualTo(clientPort);
            assertThat(FourLetters.ask(clientPort, "srvr")).containsAnyOf("Zxid: ", "not currently serving requests");
        }
        assertThat(endings.isEmpty()).isTrue();
    }

    /** Writes the file with free ports, loopback addresses and a new data folder. */
    private Path write(String name, int clientPort) throws IOException {
        // Read each byte as one character, to keep the bytes of every encoding.
        String text = Files.readString(FILES.resolve(name), StandardCharsets.ISO_8859_1)
                .replaceAll("zoo([0-9])\\.example", "127.0.0.1$1")
                .replace("0.0.0.0:2888", "127.0.0.1:2888")
                .replaceAll(";(0\\.0\\.0\\.0:)?2181", ";127.0.0.1:2181")
                // Only whole numbers, because a free port can contain these digits.
                .replaceAll("\\b2181\\b", Integer.toString(clientPort))
                .replaceAll("\\b2888\\b", Integer.toString(Ports.free()))
                .replace("/data", folder.toString());
        Matcher myid = MYID.matcher(text);
        if (myid.find()) {
            Files.writeString(folder.resolve("myid"), myid.group(1) + "\n");
        }
        int dynamic = text.indexOf(DYNAMIC);
        if (dynamic >= 0) {
            Files.writeString(folder.resolve("zoo.cfg.dynamic"), text.substring(dynamic + DYNAMIC.length()));
            text = text.substring(0, dynamic);
        }
        List<String> ours = new ArrayList<>(List.of("", "admin.enableServer=false"));
        if (!text.contains("clientPortAddress") && !text.contains(";127.0.0.1:")) {
            ours.add("clientPortAddress=127.0.0.1");
        }
        return Files.writeString(
                folder.resolve("zoo.cfg"), text + String.join("\n", ours) + "\n", StandardCharsets.ISO_8859_1);
    }
}
