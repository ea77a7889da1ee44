package synod.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.replica.identity.IdentityStatus;
import synod.server.http.PageRoute;

final class HealthPagesTest {
    @Test
    void textsAreEscaped() {
        IdentityStatus status =
                new IdentityStatus(IdentityStatus.State.DIVERGED, "", IdentityStatus.Remedy.CHOOSE_SIDE);
        PageRoute ready = HealthPages.whileWaiting(() -> "a\\b\n", () -> status).get(1);

        assertThat(ready.page().write(null, null).text())
                .startsWith("{\"status\":\"fail\",\"reason\":\"waiting\",")
                .contains("waits for a\\\\b\\n:", "see \\\"Split brain\\\" in");
    }
}
