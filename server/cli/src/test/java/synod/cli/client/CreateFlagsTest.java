package synod.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CreateFlagsTest {
    @ParameterizedTest
    @CsvSource({
        "false, false, false, 0, PERSISTENT",
        "true, false, false, 0, EPHEMERAL",
        "false, true, false, 0, PERSISTENT_SEQUENTIAL",
        "true, true, false, 0, EPHEMERAL_SEQUENTIAL",
        "false, false, true, 0, CONTAINER",
        "false, false, false, 9, PERSISTENT_WITH_TTL 9 ms",
        "false, true, false, 9, PERSISTENT_SEQUENTIAL_WITH_TTL 9 ms"
    })
    void choosesTheKind(boolean e, boolean s, boolean c, long ttl, String kind) {
        assertThat(CreateFlags.options(e, s, c, ttl)).hasToString(kind);
    }

    @ParameterizedTest
    @CsvSource({
        "true, false, true, 0",
        "true, false, false, 5",
        "false, false, true, 5",
        "false, true, true, 0",
        "false, false, false, -1"
    })
    void refusesContradictoryFlags(boolean e, boolean s, boolean c, long ttl) {
        assertThatThrownBy(() -> CreateFlags.options(e, s, c, ttl)).isInstanceOf(IllegalArgumentException.class);
    }
}
