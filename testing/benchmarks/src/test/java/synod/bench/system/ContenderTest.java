package synod.bench.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContenderTest {
    @TempDir
    Path home;

    @Test
    void reversesOrderInEvenRounds() {
        assertThat(Contender.order(3, 1)).containsExactly(0, 1, 2);
        assertThat(Contender.order(3, 2)).containsExactly(2, 1, 0);
    }

    @Test
    void refusesFolderWithoutBuiltServer() throws IOException {
        Contender baseline = new Contender(Contender.Kind.BASELINE, home);
        assertThatThrownBy(baseline::checkBuilt)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(home + " has no built server of Synod, baseline: run \"mvn -DskipTests package\" there");
        Files.createDirectories(home.resolve("server/cli/target/lib"));
        baseline.checkBuilt();
    }

    /** Older builds use other names for this class. This test names an existing class. */
    @Test
    void findsTrainingRunInStartScript() throws IOException {
        Contender baseline = new Contender(Contender.Kind.BASELINE, home);
        Path script = Files.createDirectories(home.resolve("bin")).resolve("synod");
        Files.writeString(script, "main=synod.server.Main\n    training=synod.server.Server\n");
        assertThat(baseline.trainingRun()).isEqualTo("synod.server.Server");
        Files.writeString(script, "main=synod.server.Main\n");
        assertThatThrownBy(baseline::trainingRun).isInstanceOf(IOException.class);
        assertThat(new Contender(Contender.Kind.SYNOD, Path.of("../..")).trainingRun())
                .isEqualTo("synod.server.TrainingRun");
    }
}
