package synod.it.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.feature.migration.ServerReplacement;
import synod.kernel.NodeId;
import synod.server.Features;
import synod.server.config.ServerConfiguration;

/** Checks that each setting in ZooKeeper's jars is supported, or classified in {@code apache-settings.txt}. */
@Tag("full")
class SettingNamesIT {
    private static final String ALL_PORTS = """
            dataDir=/d
            clientPort=2181
            secureClientPort=2182
            server.1=a.example:2888:3888
            server.2=b.example:2888:3888
            server.3=c.example:2888:3888
            audit.enable=true
            sslQuorum=true
            ssl.keyStore.location=/k.pem
            ssl.trustStore.location=/t.pem
            ssl.quorum.keyStore.location=/k.pem
            ssl.quorum.trustStore.location=/t.pem
            """;

    private static List<String> listed(String kinds) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/apache-settings.txt")).stream()
                .filter(line -> line.matches("(" + kinds + ") .*"))
                .flatMap(line -> Stream.of(line.split(" ", -1)).skip(1))
                .toList();
    }

    private static ServerConfiguration parse(String text) {
        return Features.ALL.parser().parse(text, "zoo.cfg", new TreeMap<>(), folder -> "1");
    }

    @Test
    void everyNameOfEveryReleaseIsClassified() throws Exception {
        Set<String> names = new TreeSet<>();
        for (String release : ApacheSettings.releases()) {
            Set<String> found = ApacheSettings.of(release);
            assertThat(found).as(release).contains("tickTime", "skipACL", "readonlymode.enabled");
            names.addAll(found);
        }
        assertThat(names).contains("ssl.quorum.server.trustStore.location");

        // Only whole names count: a known prefix could hide a new protection.
        Features.ALL.parser().knownKeys().supported().forEach(key -> names.remove(key.name()));

        assertThat(names).containsExactlyInAnyOrderElementsOf(listed("refused|harmless|other"));
    }

    @Test
    void harmlessSettingWarnsWithItsReason() throws IOException {
        assertThat(listed("harmless"))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(parse(ALL_PORTS + name + "=7").warnings())
                        .anyMatch(warning -> warning.startsWith(name + " ") && !warning.contains("such a key")));
    }

    @Test
    void refusedSettingStopsTheStartAndTheMigrationCheck(@TempDir Path folder) throws IOException {
        assertThat(listed("refused")).isNotEmpty().allSatisfy(name -> {
            String text = ALL_PORTS + name + "=true";
            Path file = Files.writeString(folder.resolve("zoo.cfg"), text);
            assertThatThrownBy(() -> parse(text)).hasMessageContaining(name + " asks for a protection");
            assertThatThrownBy(() -> ServerReplacement.check(Features.ALL.parser(), file, new NodeId(1)))
                    .hasMessageContaining(name + " asks for a protection");
        });
    }

    @Test
    void nameThatZooKeeperLacksIsOnlyAWarning() {
        assertThat(parse(ALL_PORTS + "ssl.server.keyStore.location=/k.pem").warnings())
                .anyMatch(warning -> warning.contains("such a key"));
    }
}
