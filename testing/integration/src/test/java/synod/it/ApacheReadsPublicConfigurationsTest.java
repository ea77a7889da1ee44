package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that Apache ZooKeeper can read each configuration file with which {@code PublicConfigurationsTest} of the server
 * module starts servers. That test describes the format of the files.
 */
final class ApacheReadsPublicConfigurationsTest {
    private static final Path FILES =
            Path.of("../..", "server", "server", "src", "test", "resources", "public-configurations");
    private static final String DYNAMIC = "# dynamic\n";
    private static final Pattern MYID = Pattern.compile("^# myid ([0-9]+)\n");

    private final Properties before = new Properties();

    @TempDir
    Path folder;

    static List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(FILES)) {
            return files.sorted().toList();
        }
    }

    /** Apache's reader turns unknown keys into system properties. */
    @BeforeEach
    void keepSystemProperties() {
        before.putAll(System.getProperties());
    }

    @AfterEach
    void restoreSystemProperties() {
        System.setProperties(before);
        QuorumPeerConfig.setStandaloneEnabled(true);
        QuorumPeerConfig.setReconfigEnabled(false);
    }

    @ParameterizedTest
    @MethodSource("files")
    void apacheReadsTheFile(Path file) throws IOException {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1)
                // The metrics provider is in a separate jar, which this test does not have.
                .replaceAll("(?m)^metricsProvider\\..*\n", "")
                .replaceAll("zoo([0-9])\\.example", "127.0.0.1$1")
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
        Path config = Files.writeString(folder.resolve("zoo.cfg"), text, StandardCharsets.ISO_8859_1);
        QuorumPeerConfig apache = new QuorumPeerConfig();
        assertThatCode(() -> apache.parse(config.toString())).doesNotThrowAnyException();
        assertThat(apache.getClientPortAddress()).isNotNull();
    }
}
