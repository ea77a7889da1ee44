package synod.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.bench.Main;

@Tag("full")
class BareServerTest {
    @TempDir
    Path folder;

    @Test
    void answersEachKindOfWriteAndDeletesItsFile() throws Exception {
        try (BareServer server = BareServer.start(Main.class.getName(), folder, List.of("-Xmx64m"))) {
            for (String scenario : List.of("one", "set-8", "set-large", "create-64")) {
                LoadResult result = LoadGenerator.run(LoadPlan.parse("servers=127.0.0.1:"
                        + server.address().getPort() + " scenario=" + scenario + " keys=10 warm-up=10 measure=100"));
                assertThat(result.operations()).isPositive();
                assertThat(result.allOperations()).isGreaterThanOrEqualTo(result.operations());
            }
        }
        try (Stream<Path> left = Files.list(folder)) {
            assertThat(left).isEmpty();
        }
    }
}
