package synod.cli.znodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.CommandRun;
import synod.cli.LocalServers;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.testkit.ZooCfg;

/** Runs {@code acl --recursive} against a server in this process. */
@Tag("full")
@Timeout(120)
final class RecursiveAclTest {
    private static final String SUPER = " --auth digest:super:test";

    private final LocalServers servers = new LocalServers();
    private final String address;

    RecursiveAclTest(@TempDir Path folder) throws IOException {
        address = "127.0.0.1:"
                + servers.start(ZooCfg.of(folder).with(ZooCfg.SUPER_USER)).clientPort();
        servers.awaitServing();
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    private String run(int code, String line) {
        CommandRun run = CommandRun.of(List.of((line + " --server " + address).split(" ", -1)));
        assertThat(run.code()).as(run.text()).isEqualTo(code);
        return run.text();
    }

    @Test
    void reachesAllDescendantsAlthoughTheNewAclLocksTheUserOut() throws InterruptedException {
        run(0, "create --parents /app/wide/n/deep");
        run(0, "create /app-other");
        try (Client client = LocalServers.connect(address)) {
            Pipeline<Integer, Object> creates = new Pipeline<>(
                    client, (i, reply, error) -> assertThat(error).isNull());
            for (int i = 0; i < 1_500; i++) {
                creates.send(i, Call.createWithoutStat("/app/wide/n" + i, null, AccessRule.OPEN));
            }
            creates.finish();
        }

        assertThat(run(0, "acl --recursive /app ip:10.0.0.1:all --json")).contains("\"changed\":1504");

        for (String path : List.of("/app", "/app/wide", "/app/wide/n/deep", "/app/wide/n1499")) {
            assertThat(run(0, "acl " + path + SUPER)).isEqualTo("ip:10.0.0.1:cdrwa\n");
        }
        assertThat(run(0, "acl /app-other")).startsWith("world:anyone");
    }

    @Test
    void refusedDescendantsFailTheCommandAndLeaveItRepeatable() {
        run(0, "create --parents /app/hidden/child");
        run(0, "create /app/open");
        run(0, "create /app/fixed --acl world:anyone:r");
        run(0, "acl /app/hidden world:anyone:a");

        assertThat(run(1, "acl -R /app ip:127.0.0.1:all"))
                .contains("changed 1 ACL, but not that of /app", "refused 2 descendants");
        assertThat(run(0, "acl /app")).startsWith("world:anyone");
        assertThat(run(0, "acl -R /app ip:127.0.0.1:all" + SUPER)).contains("and of 4 descendants");
    }

    @Test
    void rootLeavesTheZnodesOfTheServersAlone() {
        run(0, "create /zookeeper-like");

        assertThat(run(0, "acl -r / ip:127.0.0.1:all")).contains("and of 1 descendant");
        assertThat(run(0, "acl /zookeeper/quota")).startsWith("world:anyone");
        run(2, "acl -r /");
        run(2, "acl -r / world:anyone:r --version 1");
    }
}
