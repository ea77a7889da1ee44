package synod.server.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServiceMarkTest {
    @TempDir
    Path folder;

    private Path apache;
    private DataPaths paths;
    private ServiceMark mark;

    @BeforeEach
    void installZooKeeper() throws IOException {
        apache = folder.resolve("zoo.cfg");
        Files.writeString(apache, "clientPort = 2181 \r\ndataDir=" + folder.resolve("zookeeper") + "\r\n");
        paths = new DataPaths(folder.resolve("own"), folder.resolve("own"));
        mark = new ServiceMark(folder.resolve("mark"), List.of(folder.resolve("missing.cfg"), apache));
    }

    @Test
    void emptyServiceDoesNotTakeThePortOfZooKeeper() throws IOException {
        assertThat(Objects.requireNonNull(mark.check(paths, 2181)).cause())
                .contains("would take port 2181", apache.toString());
        assertThat(mark.check(paths, 2182)).isNull();
    }

    @Test
    void serviceWithDataOrInTheDirectoryOfZooKeeperStarts() throws IOException {
        Path shared = folder.resolve("zookeeper");
        assertThat(mark.check(new DataPaths(shared, shared), 2181)).isNull();

        Files.createFile(Files.createDirectories(paths.root()).resolve("format"));
        assertThat(mark.check(paths, 2181)).isNull();
    }

    @Test
    void serviceThatHasHadDataMissesIt() throws IOException {
        mark.write(paths);

        assertThat(Objects.requireNonNull(mark.check(paths, 2182)).cause()).contains("all data is missing");
    }
}
