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
}
