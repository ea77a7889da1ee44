package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.server.data.DataPaths;

/** A number in {@code synod-aside} names one copy, in both directories. */
final class QuarantineNumbersTest {
    @TempDir
    Path folder;

    private List<String> moved(String... directories) throws IOException {
        for (String directory : directories) {
            Files.createDirectories(folder.resolve(directory));
        }
        List<String> places = new ArrayList<>();
        new DataPaths(folder.resolve("data"), folder.resolve("log"))
                .quarantine()
                .run(null, places::addAll);
        return places.stream()
                .map(place -> folder.relativize(Path.of(place)).toString())
                .toList();
    }

    @Test
    void halvesGetANumberThatIsFreeInBothDirectories() throws IOException {
        assertThat(moved("data/synod")).containsExactly("data/synod-aside/1/synod");
        assertThat(moved("data/synod", "log/synod"))
                .containsExactly("data/synod-aside/2/synod", "log/synod-aside/2/synod");
        assertThat(moved("log/synod")).containsExactly("log/synod-aside/3/synod");
    }

    @Test
    void journalFollowsItsHalfAfterACrash() throws IOException {
        assertThat(moved("data/synod-aside/1/synod", "data/synod-aside/2/synod", "log/synod-aside/2", "log/synod"))
                .containsExactly("log/synod-aside/2/synod");
    }
}
