package synod.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EventFilesTest {
    @Test
    void keepsTheFirstAndTheNewestFiles(@TempDir Path folder) throws IOException {
        Files.createFile(folder.resolve("members"));
        for (int i = 10; i < 30; i++) {
            Files.createFile(folder.resolve("events-" + i + ".txt"));
        }
        new EventFiles(folder).write(new byte[1]);
        assertThat(folder.toFile().list())
                .hasSize(11)
                .contains("members", "events-10.txt", "events-22.txt", "events-29.txt");
    }
}
