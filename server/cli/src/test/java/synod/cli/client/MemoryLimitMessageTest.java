package synod.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import synod.cli.LocalServers;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.ServerErrorException;
import synod.server.Server;
import synod.testkit.Await;
import synod.testkit.ZooCfg;
import synod.tree.ErrorCode;

/** A server sends the same error for a quota and for its memory limit. */
@Tag("full")
@Timeout(120)
final class MemoryLimitMessageTest {
    private static SingleCommand connect(String address) {
        ConnectionOptions options = CommandLine.populateCommand(
                new ConnectionOptions(), "--server", address, "--auth", "digest:super:test");
        OutputStream ignored = OutputStream.nullOutputStream();
        return new SingleCommand(options, InputStream.nullInputStream(), ignored, ignored, false);
    }

    private static String explain(SingleCommand context, String verb, String path) throws InterruptedException {
        return new Explanation(context, verb).of(new ServerErrorException(ErrorCode.QUOTA_EXCEEDED.code(), path));
    }

    @Test
    void aQuotaIsNamedFirstOnlyIfThePathHasOne(@TempDir Path folder) throws Exception {
        try (LocalServers servers = new LocalServers()) {
            Server server = servers.start(ZooCfg.of(folder).with(ZooCfg.SUPER_USER));
            Await.until(server::isServing);
            String address = "127.0.0.1:" + server.clientPort();
            try (SingleCommand plain = connect(address);
                    SingleCommand chrooted = connect(address + "/app")) {
                for (String path :
                        new String[] {"/app", "/zookeeper/quota/app", "/zookeeper/quota/app/zookeeper_limits"}) {
                    plain.client().call(Call.createWithoutStat(path, new byte[0], AccessRule.OPEN));
                }

                assertThat(explain(plain, "create", "/other/a"))
                        .contains("create of /other/a", "memory limit", "synod doctor")
                        .doesNotContain("quota");
                assertThat(explain(plain, "watch", "/other")).doesNotContain("quota", "write");
                assertThat(explain(plain, "create", "/app/a/b"))
                        .containsSubsequence("synod quota list /app/a/b", "memory limit");
                assertThat(explain(plain, "set", "/app")).containsSubsequence("quota", "memory limit");
                assertThat(explain(chrooted, "create", "/a"))
                        .containsSubsequence("memory limit", "synod quota list /app/a");
            }
        }
    }
}
