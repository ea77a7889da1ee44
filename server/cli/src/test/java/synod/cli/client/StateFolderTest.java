package synod.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StateFolderTest {
    @TempDir
    private Path home;

    @Test
    void xdgVariableComesFirst() {
        assertThat(StateFolder.of(Map.of("XDG_STATE_HOME", "/state", "HOME", "/other"), home))
                .isEqualTo(Path.of("/state/synod"));
    }

    @Test
    void homeVariableCountsOnlyForAnAccountWithoutAHome() {
        Map<String, String> environment = Map.of("HOME", "/other");

        assertThat(StateFolder.of(environment, home)).isEqualTo(home.resolve(".local/state/synod"));
        assertThat(StateFolder.of(environment, home.resolve("missing")))
                .isEqualTo(Path.of("/other/.local/state/synod"));
    }
}
