package synod.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.LocalServers;
import synod.cli.migration.LiveComparison.View;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.ServerError;

/** Tests that reads in groups give the answers that single reads give. */
final class ZnodeReaderTest {
    @AutoClose
    private final LocalServers servers = new LocalServers();

    @Test
    void groupsGiveTheAnswersOfSingleReads(@TempDir Path folder) throws IOException, InterruptedException {
        servers.start(servers.prepare(folder, 1, false).getFirst());
        servers.awaitServing();
        try (Client client = LocalServers.connect(servers.address(1))) {
            List<String> paths = List.of("/a", "/missing", "/closed", "/large", "/other", "/a/null", "/a/empty");
            List<AccessRule> onlyAdmin = List.of(new AccessRule(16, "world", "anyone"));
            byte[] large = new byte[100_000];
            client.call(Call.create("/a", new byte[1], AccessRule.OPEN, CreateOptions.PERSISTENT));
            client.call(Call.create("/closed", new byte[1], onlyAdmin, CreateOptions.PERSISTENT));
            client.call(Call.create("/large", large, AccessRule.OPEN, CreateOptions.PERSISTENT));
            large[large.length - 1] = 1;
            client.call(Call.create("/other", large, AccessRule.OPEN, CreateOptions.PERSISTENT));
            client.call(Call.create("/a/null", null, AccessRule.OPEN, CreateOptions.PERSISTENT));
            client.call(Call.create("/a/empty", new byte[0], AccessRule.OPEN, CreateOptions.PERSISTENT));
            List<View> single = new ArrayList<>();
            for (String path : paths) {
                single.addAll(new ZnodeReader(client, false).read(List.of(path)));
            }

            assertThat(new ZnodeReader(client, true).read(paths)).isEqualTo(single);
            assertThat(new ZnodeReader(client, false).read(paths)).isEqualTo(single);
            assertThat(single.get(0).children()).containsExactly("empty", "null");
            assertThat(single.get(0).content()).contains(client.call(Call.acl("/a")));
            assertThat(single.subList(1, 3))
                    .containsExactly(View.of(ServerError.NO_NODE), View.of(ServerError.NO_AUTH));
            assertThat(single.subList(3, 7))
                    .as("the data")
                    .extracting(view -> view.content().get(0))
                    .doesNotHaveDuplicates();
        }
    }
}
