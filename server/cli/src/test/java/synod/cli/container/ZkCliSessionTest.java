package synod.cli.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.Reader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.LocalServers;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.server.Server;
import synod.testkit.Await;
import synod.testkit.Relay;
import synod.testkit.ZooCfg;

/** A script of {@code zkCli.sh} whose session expires. */
@Tag("full")
final class ZkCliSessionTest {
    @TempDir
    Path folder;

    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final BufferedReader script = new BufferedReader(Reader.nullReader()) {
        @Override
        public String readLine() {
            return Await.await().until(lines::poll, line -> line != null);
        }
    };

    @Test
    void commandsFailUntilTheScriptConnectsAgain() throws Exception {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, UTF_8);
        try (LocalServers local = new LocalServers()) {
            Server server = local.start(ZooCfg.of(folder).with("tickTime=200"));
            local.awaitServing();
            try (Relay link = new Relay(server.clientPort());
                    Client next = LocalServers.connect("127.0.0.1:" + server.clientPort())) {
                List<String> arguments = List.of("-server", "127.0.0.1:" + link.port(), "-timeout", "2000");
                FutureTask<Integer> run = new FutureTask<>(
                        () -> new ZkCli(new ImageVariables(Map.of()), out, out).run(arguments, script));
                Thread.ofPlatform().daemon().start(run);
                lines.add("create -e /lock");
                Await.text(() -> text.toString(UTF_8), "Created /lock");
                link.requests().hold(true);
                Await.until(() -> next.call(Call.stat("/lock")).isEmpty());
                next.call(Call.create("/lock", null, AccessRule.OPEN, CreateOptions.EPHEMERAL));
                link.requests().hold(false);
                Await.text(() -> text.toString(UTF_8), "The session has expired");

                lines.addAll(List.of("delete /lock", "connect", "create /after", "quit"));
                run.get();
                assertThat(next.call(Call.stat("/lock"))).isPresent();
                assertThat(text.toString(UTF_8)).contains("KeeperErrorCode = Session expired", "Created /after");
            }
        }
    }
}
