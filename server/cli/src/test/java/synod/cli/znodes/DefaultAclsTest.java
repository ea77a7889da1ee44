package synod.cli.znodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.CommandRun;
import synod.cli.LocalServers;
import synod.testkit.ZooCfg;

/** Runs {@code create} and {@code multi} without {@code --acl} against a server in this process. */
@Tag("full")
@Timeout(120)
final class DefaultAclsTest {
    private static final String ANN = " --auth digest:ann:secret";
    private static final String OPEN = "world:anyone:cdrwa\n";

    private final LocalServers servers = new LocalServers();
    private final String address;

    DefaultAclsTest(@TempDir Path folder) throws IOException {
        address = "127.0.0.1:"
                + servers.start(ZooCfg.of(folder).with(ZooCfg.SUPER_USER)).clientPort();
        servers.awaitServing();
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    /** @param quoted further arguments, which may contain spaces */
    private String run(int code, String line, String... quoted) {
        CommandRun run = CommandRun.of(
                Stream.concat(Stream.of((line + " --server " + address).split(" ", -1)), Stream.of(quoted))
                        .toList());
        assertThat(run.code()).as(run.text()).isEqualTo(code);
        return run.text();
    }

    private String acl(String path) {
        return run(0, "acl " + path + " --auth digest:super:test");
    }

    @Test
    void znodesAndTheirNewParentsInheritFromAProtectedAncestor() {
        run(0, "create /shop --acl auth::all" + ANN);
        run(0, "create /shop/api-key S" + ANN);
        run(0, "create --parents /shop/eu/db/password S" + ANN);
        String queued = run(0, "create -s /shop/ S" + ANN).strip();
        run(0, "multi" + ANN, "create /shop/a", "create /shop/a/b S", "create /new --acl auth::all", "create /new/c S");

        for (String path :
                List.of("/shop/api-key", "/shop/eu", "/shop/eu/db/password", queued, "/shop/a/b", "/new/c")) {
            assertThat(acl(path)).as(path).startsWith("digest:ann:").isEqualTo(acl("/shop"));
        }
        assertThat(run(1, "get /shop/api-key")).contains("permission denied");
    }

    @Test
    void readableParentOrTheOptionGivesAnOpenZnode() {
        run(0, "create /news --acl auth::all --acl world:anyone:r" + ANN);
        run(0, "create /news/today" + ANN);
        assertThat(acl("/news/today")).isEqualTo(OPEN);

        run(0, "create /shop --acl auth::all" + ANN);
        run(0, "create /shop/sign --acl world:anyone:all" + ANN);
        assertThat(acl("/shop/sign")).isEqualTo(OPEN);
    }

    @Test
    void parentsNeedNoPermissionAboveTheNearestOneThatExists() {
        run(0, "create /shop --acl auth::all" + ANN);
        run(0, "acl / world:anyone:r");

        run(0, "create --parents /shop/eu/key S" + ANN);

        assertThat(run(1, "create --parents /other/key S" + ANN)).contains("create (c) on /;");
    }

    @Test
    void hiddenAclOfTheParentNeedsTheOption() {
        run(0, "create /masked --acl auth::cr" + ANN);
        run(0, "create /drop --acl world:anyone:c");

        assertThat(run(2, "create --parents /masked/a/b S" + ANN)).contains("/masked", "--acl auth::all");
        assertThat(run(2, "multi" + ANN, "create /masked/a S")).contains("--acl auth::all");
        assertThat(run(1, "create /drop/a S" + ANN)).contains("may not read the ACL of /drop", "--acl auth::all");

        run(0, "create /masked/a S --acl auth::all" + ANN);
        run(0, "create /drop/a S --acl auth::all" + ANN);
    }
}
