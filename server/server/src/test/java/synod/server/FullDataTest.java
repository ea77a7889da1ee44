package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console, the checks and the metrics of a running server while its data fills the memory. */
@Tag("full")
final class FullDataTest extends ApiTestCase {
    @Test
    void warnsBeforeTheLimitAndReportsIt() throws IOException {
        Server server = alone("synod.memory.dataMiB=1\n");
        byte[] value = new byte[260_000];
        for (int i = 0; i < 3; i++) {
            assertThat(ask(server, operator, "POST tree/a" + i, value).status()).isBetween(200, 201);
        }
        ask(server, operator, "POST tree/small", new byte[100_000]);
        await(() -> ok(server, viewer, "GET now").body().contains("The memory for data (1 MiB) is 85 % full"));
        assertThat(ask(server, operator, "POST tree/a3", value).status()).isBetween(200, 201);
        assertThat(ask(server, operator, "POST tree/a4", value).body()).contains("quota_exceeded", "memory limit");
        await(() -> ok(server, viewer, "GET now").body().contains("The server refuses writes that add data"));
        ok(server, operator, "DELETE tree/a0?version=0");
        ok(server, operator, "DELETE tree/a1?version=0");
        await(() -> !ok(server, viewer, "GET now").body().contains("The memory for data"));
    }
}
