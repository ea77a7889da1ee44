package synod.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;
import synod.cli.admin.ReleaseAnswers;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.SingleCommand;
import synod.testkit.Await;

/** Asks an admin port with prepared answers. */
@Timeout(60)
final class HistoryServersTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final CompletableFuture<Boolean> posted = new CompletableFuture<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final HttpServer port = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final String address = "127.0.0.1:" + port.getAddress().getPort();
    private final SingleCommand context = new SingleCommand(
            CommandLine.populateCommand(new ConnectionOptions(), "--server", address, "--auth", "digest:ann:secret"),
            InputStream.nullInputStream(),
            printed,
            printed,
            false);

    HistoryServersTest() throws IOException {}

    @AfterEach
    void stop() {
        context.close();
        port.stop(0);
    }

    /** Starts the port with the fields of its own server and of member 2. A restore gets no answer. */
    private HistoryServers servers(String own, String other) throws IOException {
        port.createContext("/api/v1/now", ReleaseAnswers.NOW);
        port.createContext("/api/v1/", exchange -> {
            boolean cancels = exchange.getRequestURI().toString().endsWith("cancel=true");
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            if (exchange.getRequestMethod().equals("POST") && !cancels) {
                posted.complete(true);
                return;
            }
            String fields = exchange.getRequestURI().toString().contains("member=2") ? other : own;
            byte[] body = ("{\"error\":null,\"others\":[2]," + fields + "}").getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("content-type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        port.start();
        return new HistoryServers(context, address, "restore", "/a");
    }

    private static String reach(long sinceMillis, boolean isBehind) {
        return "\"sinceMillis\":" + sinceMillis + ",\"isBehind\":" + isBehind;
    }

    private String messages() {
        context.err().flush();
        return printed.toString(StandardCharsets.UTF_8);
    }

    @Test
    void longerHistoryOfAMemberThatIsBehindDoesNotHideTheNewestChanges() throws Exception {
        HistoryServers servers = servers(reach(20, false), reach(10, true));

        assertThat(servers.best(Map.of(), fields -> false).member()).isNull();
        assertThat(messages()).isEmpty();
    }

    @Test
    void answerOfAServerThatIsBehindIsNotEnough() throws Exception {
        HistoryServers servers = servers(reach(10, true), reach(20, false));

        assertThat(servers.best(Map.of(), fields -> true).member()).isEqualTo("2");
        assertThat(messages()).isEmpty();
    }

    @Test
    void warnsIfOnlyAServerThatIsBehindReachesTheMoment() throws Exception {
        HistoryServers servers = servers("\"code\":\"too_early\"," + reach(20, false), reach(10, true));

        assertThat(servers.best(Map.of(), fields -> true).member()).isEqualTo("2");
        assertThat(messages()).contains("warning: server 2 does not serve clients now");
    }

    @Test
    void serverThatDiesLeavesTheNumberOfChangesThatItHasReported() throws Exception {
        HistoryServers servers = servers("\"done\":1000,\"total\":5000", "");
        FutureTask<HistoryServers.Answer> answer = new FutureTask<>(() -> servers.apply(null, Map.of()));
        new Thread(answer, "command").start();
        posted.get();
        // The probe, the restore, an answered poll, and the next poll.
        Await.until(() -> requests.size() >= 4);

        port.stop(0);

        assertThatThrownBy(answer::get)
                .hasMessageContaining("At least 1,000 of 5,000 changes were made")
                .hasMessageNotContaining("TLS");
        assertThatThrownBy(() -> servers.apply(null, Map.of())).hasMessageStartingWith("no answer from the admin port");
    }

    @Test
    void interruptedCommandCancelsTheRestore() throws Exception {
        HistoryServers servers = servers("\"cancelled\":1", "");
        FutureTask<HistoryServers.Answer> answer = new FutureTask<>(() -> servers.apply(null, Map.of()));
        Thread thread = new Thread(answer, "command");
        thread.start();
        posted.get();

        thread.interrupt();

        assertThatThrownBy(answer::get).hasCauseInstanceOf(InterruptedException.class);
        assertThat(messages()).containsOnlyOnce("the restore is cancelled");
        assertThat(requests)
                .filteredOn(request -> request.startsWith("POST"))
                .containsExactly("POST /api/v1/restore/a", "POST /api/v1/restore/a?cancel=true");
    }

    @Test
    void refusalOfAChrootNamesTheConnectStringToUse() {
        ConnectionOptions options = CommandLine.populateCommand(new ConnectionOptions(), "--server", address + "/app");
        try (SingleCommand confined =
                new SingleCommand(options, InputStream.nullInputStream(), printed, printed, false)) {
            assertThatThrownBy(() -> new HistoryServers(confined, address, "undo", "/a"))
                    .hasMessageEndingWith("--server " + address + ", and begin the path with /app");
        }
    }
}
