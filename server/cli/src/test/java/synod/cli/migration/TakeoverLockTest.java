package synod.cli.migration;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.Collections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import synod.cli.LocalServers;
import synod.cli.client.ConnectionOptions;
import synod.client.Servers;
import synod.testkit.Relay;
import synod.testkit.ZooCfg;

/** Two machines never both believe that they may stop their server. */
@Tag("full")
final class TakeoverLockTest {
    private static TakeoverLock turnAt(int port) throws Exception {
        return TakeoverLock.await(
                CommandLine.populateCommand(new ConnectionOptions(), "--timeout=3s"),
                new Servers(Collections.nCopies(3, new Servers.Address("127.0.0.1", port))),
                30,
                new PrintWriter(Writer.nullWriter()));
    }

    @Test
    void turnEndsWithItsSession(@TempDir Path folder) throws Exception {
        try (LocalServers local = new LocalServers()) {
            int port = local.start(ZooCfg.of(folder).with("tickTime=200")).clientPort();
            local.awaitServing();
            try (Relay link = new Relay(port);
                    TakeoverLock first = turnAt(link.port())) {
                first.confirm();
                link.requests().hold(true);
                try (TakeoverLock second = turnAt(port)) {
                    link.requests().hold(false);

                    assertThatThrownBy(first::confirm)
                            .isInstanceOf(StoppedException.class)
                            .hasMessageContaining("no server was stopped");
                    second.confirm();
                }
            }
        }
    }
}
