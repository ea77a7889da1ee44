package synod.it.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class PromisesTest {
    @Test
    void lostEntriesAndDetailsAreMissing() {
        Promises recorded = new Promises();
        recorded.add("get").add("--json");
        recorded.add("get").add("--watch");
        recorded.add("set");
        Promises present = new Promises();
        present.add("get").add("--json");
        present.add("get").add("--new");
        present.add("new").add("--watch");

        assertThat(recorded.missingIn(present)).containsExactly("get: --watch", "set");
    }

    @Test
    void lostLineOfARecordFails() throws IOException {
        Promises present = Promises.recorded("verbs");
        present.add("synod get").remove("--json");

        assertThatThrownBy(() -> present.assertIncludes("verbs")).hasMessageContaining("synod get: --json");
    }
}
