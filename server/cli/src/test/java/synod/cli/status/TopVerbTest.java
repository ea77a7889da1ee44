package synod.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The command {@code top}, with three servers that have fixed answers. The third one is gone. */
class TopVerbTest {
    private static final String NOW = """
            {"timeMillis": 5, "server": {"id": 1, "role": "leader", "behindSlots": 0, "heapBytes": 25, "maxHeapBytes": 100, "connections": 7},
             "ensemble": {"ids": [1, 2, 3]}, "current": {"ops": 300.0, "p99Millis": 1.25}, "storage": {"disks": [{"freeBytes": 2048}]}}""";

    private static final String FIRST = """
            {"total": {"ops": 300.0, "bytes": 1995.0}, "hiddenShare": 0.2, "rows": [
             {"name": "/a", "ops": 150.0, "bytes": 10.0, "writes": 1.0, "share": 0.5, "shareError": 0.04},
             {"name": "/\\u001b[2Jb", "ops": 90.0, "bytes": 900.0, "share": 0.3}]}""";

    private static final String SECOND = """
            {"total": {"ops": 100.0, "bytes": 5.0}, "rows": [{"name": "/a", "ops": 100.0, "bytes": 5.0, "share": 1.0, "shareError": 0.16}]}""";

    private static final String STOPPED = "{\"sampling\": false, \"rows\": []}";

    private final StringWriter out = new StringWriter();
    private final HttpServer server;

    TopVerbTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/api/v1/", exchange -> {
            String uri = exchange.getRequestURI().toString();
            boolean isGone = uri.contains("member=3");
            String table = uri.contains("member=2") ? SECOND : uri.contains("window=600") ? STOPPED : FIRST;
            String start = uri.contains("now=true") ? "{\"now\": " + NOW + "," : "{";
            String answer = isGone ? "{\"error\": \"no answer from server 3\"}" : start + table.substring(1);
            byte[] bytes = answer.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(isGone ? 502 : 200, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private int run(String words) {
        PrintWriter writer = new PrintWriter(out, true);
        return new CommandLine(new TopVerb())
                .setOut(writer)
                .setErr(writer)
                .execute((words + " --admin=127.0.0.1:" + server.getAddress().getPort()).split(" ", -1));
    }

    @Test
    void serverWithoutSamplesKeepsItsLine() {
        assertThat(run("--once --by paths --window 600")).isOne();
        assertThat(out.toString())
                .contains("1       leader", "Server 1 is not in the table", "100.0 +-16.0 %  /a")
                .doesNotContain("Server 2");
    }

    /** Item 125: {@code docs/reference/commands.md} describes these fields. */
    @Test
    void jsonSumsAllServersAndIsStable() {
        assertThat(run("--once --json --by paths --limit 1")).isOne();
        String running =
                "\"role\":\"leader\",\"ops\":300.0,\"p99Millis\":1.25,\"behindSlots\":0,\"diskFreeBytes\":2048,\"heapBytes\":25,"
                        + "\"maxHeapBytes\":100,\"connections\":7,\"error\":null}";
        assertThat(out.toString().lines())
                .containsExactly(
                        "{\"timeMillis\":5,\"by\":\"paths\",\"order\":\"ops\",\"windowSeconds\":10,\"servers\":[{\"id\":1,"
                                + running + ",{\"id\":2," + running
                                + ",{\"id\":3,\"role\":null,\"ops\":null,\"p99Millis\":null,\"behindSlots\":null,\"diskFreeBytes\":null,\"heapBytes\":null,"
                                + "\"maxHeapBytes\":null,\"connections\":null,\"error\":\"no answer from server 3\"}],\"hiddenShare\":0.15,\"rows\":[{\"name\":\"/a\","
                                + "\"address\":null,\"ops\":250.0,\"bytes\":15.0,\"writes\":1.0,\"events\":0.0,\"share\":0.625,\"shareError\":0.05}]}");
    }

    /** Item 125. */
    @Test
    void plainLinesHaveNoControlCharacters() {
        assertThat(run("--once --by paths --order bytes")).isOne();
        assertThat(out.toString().lines()).noneMatch(line -> line.chars().anyMatch(Character::isISOControl));
        assertThat(out.toString())
                .containsSubsequence(
                        "leader",
                        "25 %",
                        "no answer from server 3",
                        "20 % not shown",
                        "45.0 %",
                        "[2Jb",
                        "0.8 +-4.0 %  /a");
    }

    @Test
    void wrongOptionsAndAMissingServerHaveTheirExitCodes() {
        for (String words : List.of(
                "--by x", "--order x", "--window 5", "--depth 0", "--limit 0", "--interval 0", "--interval NaN")) {
            assertThat(run(words)).as(words).isEqualTo(2);
        }
        server.stop(0);
        assertThat(run("--once")).isEqualTo(3);
    }

    @Test
    void keysChangeTheQuery() {
        TopKeys keys = new TopKeys(new TopQuery("clients", "ops", "", 10, 2));
        "+p++-ot/aqx\b\r ".chars().forEach(keys::onKey);
        assertThat(keys.query()).isEqualTo(new TopQuery("paths", "bytes", "aq", 60, 3));
        assertThat(keys.isHeld()).isTrue();
        assertThat(keys.isDone()).isFalse();
        "\033sq".chars().forEach(keys::onKey);
        assertThat(keys.query()).isEqualTo(new TopQuery("sessions", "bytes", "", 60, 3));
        assertThat(keys.isDone()).isTrue();
    }
}
