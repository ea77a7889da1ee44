package synod.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.client.Client;
import synod.client.Event;
import synod.client.Servers;
import synod.client.Transport;
import synod.server.Features;
import synod.server.Server;
import synod.server.data.DataFolder;
import synod.server.process.HostEnvironment;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.Wire;
import synod.testkit.ZooCfg;

/** An ensemble of one server in this process, whose work is counted. */
final class CountedServer implements AutoCloseable {
    /** Starts the copy of the server that counts. */
    public static final class Standalone implements ServerWork.Launcher {
        @Override
        public ServerWork.Started start(String configuration, Consumer<String> fatalErrors) throws IOException {
            Server server = Server.start(
                    Features.ALL.parser().parse(configuration, "test", new TreeMap<>(), DataFolder::readMyId),
                    Features.ALL,
                    (code, line, cause) -> fatalErrors.accept(line),
                    HostEnvironment.real());
            Await.until(server::isServing);
            return new ServerWork.Started(server.clientPort(), server.adminPort(), server::close);
        }
    }

    private final List<String> fatalErrors = new CopyOnWriteArrayList<>();
    private final ServerWork work = new ServerWork();
    private final ServerWork.Started server;

    /** Starts the server, and waits until it is ready. */
    CountedServer(Path dataDirectory) throws IOException, ReflectiveOperationException {
        ZooCfg file = ZooCfg.member(dataDirectory, 1)
                .with(ZooCfg.serverLine(1), "standaloneEnabled=false", ZooCfg.SUPER_USER)
                .with("4lw.commands.whitelist=*", "maxSessionTimeout=" + Cluster.SESSION_MILLIS)
                .with("admin.rateLimiterIntervalInMS=0");
        server = work.start(Standalone.class, file.text(), fatalErrors::add);
        Await.text(() -> get("/health/ready", null), " 200 OK");
    }

    ServerWork work() {
        return work;
    }

    int clientPort() {
        return server.clientPort();
    }

    int adminPort() {
        return server.adminPort();
    }

    Client connect() throws InterruptedException {
        Client.Listener deaf = new Client.Listener() {
            @Override
            public void onEvent(Event event) {}

            @Override
            public void onState(Client.State state, String detail) {}
        };
        return Client.connect(
                Servers.parse("127.0.0.1:" + server.clientPort()),
                Transport.PLAIN,
                Cluster.SESSION_MILLIS,
                List.of(),
                deaf);
    }

    /** Returns the answer to a request that must succeed, because a refusal is cheap at each size. */
    String read(String path, @Nullable String until) throws IOException {
        String answer = get(path, until);
        String end = answer.substring(Math.max(0, answer.length() - 300));
        assertThat(answer.lines().findFirst()).as("%s: %s", path, end).hasValue("HTTP/1.1 200 OK");
        assertThat(end).as(path).doesNotContainPattern("\"error\" ?: ?\"");
        return answer;
    }

    /** @param until a text in the last line to read of an endless stream */
    String get(String path, @Nullable String until) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.adminPort());
                Wire wire = new Wire(socket)) {
            wire.sendRaw(("GET " + path + " HTTP/1.1\r\nHost: here\r\nAuthorization: digest super:test\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            if (until == null) {
                return wire.rest();
            }
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            StringBuilder answer = new StringBuilder();
            for (String line = ""; !line.contains(until); answer.append(line).append('\n')) {
                line = Objects.requireNonNull(in.readLine(), () -> path + " has ended early: " + answer);
            }
            return answer.toString();
        }
    }

    @Override
    public void close() {
        server.stop().run();
        assertThat(fatalErrors).isEmpty();
    }
}
