package synod.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import synod.cli.CommandRun;
import synod.cli.LocalServers;
import synod.client.Client;
import synod.server.Server;
import synod.server.json.JsonReader;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.ZooCfg;

/** A server in this process, with a lock port. The tests of one page share it. */
final class PageServer implements AutoCloseable {
    final int lockPort = Ports.free();

    private final LocalServers servers = new LocalServers();
    private final Path login;
    private final Server server;

    PageServer(Path folder, String more) throws IOException {
        login = Files.writeString(folder.resolve("super.auth"), "digest:super:test\n");
        server = servers.start(ZooCfg.of(folder)
                .with("4lw.commands.whitelist=*", ZooCfg.SUPER_USER)
                .with("synod.locks.address=127.0.0.1", "synod.locks.port=" + lockPort, more));
    }

    /** Starts a standalone server, and waits until it serves clients. */
    static PageServer serving(Path folder, String more) throws IOException {
        PageServer started = new PageServer(folder, more);
        started.servers.awaitServing();
        return started;
    }

    static ConditionFactory patiently() {
        return await().dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(1));
    }

    String address() {
        return "127.0.0.1:" + server.clientPort();
    }

    String adminAddress() {
        return "127.0.0.1:" + server.adminPort();
    }

    Client connect() throws InterruptedException {
        return LocalServers.connect(address());
    }

    Http admin() {
        return Http.at(server.adminPort()).as("digest super:test");
    }

    /** Runs a command as the super user, requires success, and returns the printed objects. */
    List<Map<String, @Nullable Object>> json(String line) {
        return json(0, line + " --server " + address() + " --auth-file " + login);
    }

    /** Runs a command as the super user. */
    CommandRun run(String line) {
        return CommandRun.of(List.of((line + " --server " + address() + " --auth-file " + login).split(" ", -1)));
    }

    /** Runs a command with {@code --json}, and returns the objects of both outputs. A plus sign is a space within a word. */
    static List<Map<String, @Nullable Object>> json(int exitCode, String line) {
        List<String> words = Stream.of((line + " --json").split(" ", -1))
                .map(word -> word.replace('+', ' '))
                .toList();
        CommandRun run = CommandRun.of(words);
        assertThat(run.code()).as(line + ": " + run.text()).isEqualTo(exitCode);
        return run.text()
                .lines()
                .filter(each -> each.startsWith("{"))
                .map(JsonReader::parse)
                .toList();
    }

    @Override
    public void close() {
        servers.close();
    }
}
