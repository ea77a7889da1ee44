package synod.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.client.Transport;

/** Tests which requests reach the admin port of each release. */
final class ServerReleaseTest {
    private static final String UPGRADE_STEP = "Upgrade the ensemble to 0.4.0 first";
    private static final Map<String, String> ALL_AUTHORS = Map.of("allAuthors", "true");

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final HttpServer port = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final AdminClient client = new AdminClient(
            new AdminClient.Network(Transport.PLAIN, Duration.ofMinutes(1), Duration.ofMinutes(1)),
            "http://",
            "127.0.0.1:" + port.getAddress().getPort(),
            null);

    ServerReleaseTest() throws IOException {}

    @BeforeEach
    void start() {
        answer("/", ReleaseAnswers.json(200, "{}"));
        port.start();
    }

    @AfterEach
    void stop() {
        port.stop(0);
    }

    private void answer(String path, HttpHandler handler) {
        port.createContext(path, exchange -> {
            requests.add(exchange.getRequestURI().getPath());
            handler.handle(exchange);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.3.0", "0.3.12-SNAPSHOT"})
    void oldServerGetsNoRequest(String release) {
        answer("/api/v1/now", ReleaseAnswers.now(release));
        answer("/commands/monitor", ReleaseAnswers.monitor(200, "3.9.5-synod-" + release + "-1ed9c05"));

        assertThatThrownBy(() -> client.slowApi("POST", "undo", "/a", Map.of("author", "digest:app")))
                .hasMessageContainingAll("runs Synod " + release.replace("-SNAPSHOT", ""), UPGRADE_STEP);
        assertThatThrownBy(() -> client.run("migration_switch")).hasMessageContaining(UPGRADE_STEP);
        assertThatThrownBy(() -> client.page("/doctor")).hasMessageContaining(UPGRADE_STEP);
        assertThat(requests).containsExactly("/api/v1/now");
    }

    /** A server without a quorum answers with the status 500. */
    @ParameterizedTest
    @CsvSource({"200, 3.9.5-synod-0.4.0-3f5bd2b", "500, 3.9.5-synod-0.10.0", "200, 3.9.5-synod-1.0.0-SNAPSHOT"})
    void supportedServerIsAskedOnce(int status, String version) throws InterruptedException {
        answer("/commands/monitor", ReleaseAnswers.monitor(status, version));

        client.run("members");
        client.run("flow");

        assertThat(requests).containsExactly("/commands/monitor", "/commands/members", "/commands/flow");
    }

    @Test
    void apacheZooKeeperIsNotRefused() throws InterruptedException {
        answer("/commands/monitor", ReleaseAnswers.monitor(200, "3.9.5-293c895a"));

        client.run("voting_view");

        assertThat(requests).endsWith("/commands/voting_view");
    }

    @Test
    void oldServerStillReportsItsHealthAndMetrics() throws InterruptedException {
        answer("/commands/monitor", ReleaseAnswers.monitor(200, "3.9.5-synod-0.3.0"));
        assertThatThrownBy(() -> client.run("upgrade")).hasMessageContaining(UPGRADE_STEP);

        assertThat(client.readiness()).isNull();
        assertThat(client.metrics()).isEqualTo("{}");
    }

    @Test
    void newParameterGoesOnlyToAMemberThatKnowsIt() throws InterruptedException {
        answer(
                "/api/v1/now",
                exchange -> ReleaseAnswers.now(
                                exchange.getRequestURI().getQuery().contains("member=2") ? "0.4.0" : "0.5.0-SNAPSHOT")
                        .handle(exchange));

        client.slowApi("POST", "undo", "/a", ALL_AUTHORS);
        client.slowApi("POST", "undo", "/b", Map.of("member", "2", "author", "digest:app"));
        assertThatThrownBy(() -> client.slowApi("POST", "undo", "/c", Map.of("member", "2", "allAuthors", "true")))
                .hasMessageContainingAll("server 2 runs Synod 0.4.0", "allAuthors", "Upgrade it to 0.5.0");

        assertThat(requests).contains("/api/v1/undo/a", "/api/v1/undo/b").doesNotContain("/api/v1/undo/c");
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 502, 503})
    void serverThatCannotNameItsReleaseNowGetsNoRequest(int status) throws InterruptedException {
        answer("/api/v1/now", ReleaseAnswers.json(status, "{\"code\": \"busy\", \"error\": \"later\"}"));

        assertThat(client.slowApi("POST", "undo", "/a", ALL_AUTHORS).shown("error"))
                .isEqualTo("later");
        assertThat(requests).containsExactly("/api/v1/now");
    }
}
