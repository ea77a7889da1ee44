package synod.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.CommandRun;
import synod.cli.LocalServers;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.server.Server;
import synod.testkit.Await;
import synod.testkit.Http;
import synod.testkit.ZooCfg;

/** Runs whole command lines against servers in this process. */
@Timeout(300)
abstract class RestoreTestCase {
    @TempDir
    Path folder;

    final LocalServers servers = new LocalServers();
    String login = "digest:super:test";
    private final List<Client> clients = new ArrayList<>();

    @AfterEach
    void stop() {
        clients.forEach(Client::close);
        servers.close();
    }

    Server alone(String home, String more) throws IOException {
        Server server = servers.start(
                ZooCfg.of(folder.resolve(home)).with(ZooCfg.SUPER_USER, "admin.rateLimiterIntervalInMS=0", more));
        Await.until(server::isServing);
        return server;
    }

    Client client(Server server) throws InterruptedException {
        clients.add(LocalServers.connect("127.0.0.1:" + server.clientPort()));
        return clients.getLast();
    }

    static Http admin(Server server) {
        return Http.at(server.adminPort()).as("digest super:test");
    }

    /**
     * Requires an exit code, and returns the output and the messages.
     *
     * @param server null for a command that works on files
     */
    String run(int code, @Nullable Server server, String line) throws IOException {
        Path file = Files.writeString(folder.resolve("login.auth"), login);
        String options = server == null ? "" : " --server 127.0.0.1:" + server.clientPort() + " --auth-file " + file;
        CommandRun run = CommandRun.of(List.of((line + options).split(" ", -1)));
        assertThat(run.code()).as("%s: %s", line, run.text()).isEqualTo(code);
        return run.text();
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static void create(Client client, String path, String data) throws InterruptedException {
        client.call(Call.createWithoutStat(path, bytes(data), AccessRule.OPEN));
    }

    static String data(Client client, String path) throws InterruptedException {
        return new String(
                Objects.requireNonNull(client.call(Call.data(path, false)).data()), StandardCharsets.UTF_8);
    }
}
