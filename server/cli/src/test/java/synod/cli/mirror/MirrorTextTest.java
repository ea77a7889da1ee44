package synod.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import synod.kernel.JsonPart;

/** Tests the text of {@code mirror status}. */
final class MirrorTextTest {
    private static String status(String phase) {
        JsonPart mirror = new JsonPart(Map.of("name", "old", "phase", phase, "whole", true, "serve", "none"));
        return String.join("\n", MirrorText.status(new JsonPart(Map.of()), List.of(mirror)));
    }

    @Test
    void acceptedClientsAreShownOnlyUntilThePromotion() {
        assertThat(status("following")).contains("everything; serves none");
        for (String phase : List.of("promoted", "finished")) {
            assertThat(status(phase)).contains("takes writes", "everything").doesNotContain("serves");
        }
    }

    @Test
    void promotedMirrorShowsWhyItsSourceIsNotFenced() {
        JsonPart mirror = new JsonPart(
                Map.of("name", "old", "phase", "promoted", "whole", true, "io", "refused", "lastIoError", "the cause"));
        assertThat(String.join("\n", MirrorText.status(new JsonPart(Map.of()), List.of(mirror))))
                .contains("takes writes too", "synod mirror fence", "REFUSED", "the cause");
        assertThat(status("finished")).doesNotContain("takes writes too");
    }

    @Test
    void promotedMirrorThatWaitsAfterARestoreClaimsNeitherWritesNorAFence() {
        JsonPart server = new JsonPart(
                Map.of("fences", List.of(Map.of("state", "paused", "paths", List.of("/"), "awaitedMirror", "west@1"))));
        for (String phase : List.of("promoted", "finished")) {
            JsonPart mirror = new JsonPart(Map.of("name", "old", "phase", phase, "whole", true));
            assertThat(String.join("\n", MirrorText.status(server, List.of(mirror))))
                    .contains("WAITING", "switchover", "--replace")
                    .doesNotContain("takes writes", "is fenced");
        }
    }

    @Test
    void promotedMirrorThatIsFencedClaimsNoWrites() {
        JsonPart mirror = new JsonPart(Map.of("name", "old", "phase", "finished", "whole", true));
        JsonPart server = new JsonPart(Map.of("fences", List.of(Map.of("state", "fenced", "paths", List.of("/")))));
        assertThat(String.join("\n", MirrorText.status(server, List.of(mirror))))
                .contains("is fenced now", "FENCED")
                .doesNotContain("takes writes");
    }
}
