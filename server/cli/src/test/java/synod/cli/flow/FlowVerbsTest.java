package synod.cli.flow;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import synod.cli.admin.ReleaseAnswers;

/** The commands {@code limits} and {@code overload}, with a server that has a fixed answer. */
@Tag("full")
class FlowVerbsTest {
    private final StringWriter out = new StringWriter();
    private final List<String> requests = Collections.synchronizedList(new ArrayList<>());
    private final HttpServer server;
    private volatile String answer = """
            {"enabled": true, "step": 3, "load": {"loop": 0.93},
             "waiting_requests": 70, "waiting_clients": 2, "waiting_sessions": 0, "limits": [
              {"limit": "/a", "rate": 5, "share": 1.0, "requests": 7, "exceeded": 0, "waiting_clients": 0},
              {"limit": "sasl:b", "rate": 50, "share": 0.333, "requests": 90, "exceeded": 4, "waiting_clients": 2}]}
            """;

    FlowVerbsTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/commands/monitor", ReleaseAnswers.MONITOR);
        server.createContext("/commands/", exchange -> {
            requests.add(exchange.getRequestURI().toString());
            byte[] bytes = answer.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private int run(Object verb, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.add("--admin=127.0.0.1:" + server.getAddress().getPort());
        PrintWriter writer = new PrintWriter(out, true);
        return new CommandLine(verb).setOut(writer).setErr(writer).execute(all.toArray(new String[0]));
    }

    @Test
    void limitsShowsTheBusiestLimitFirst() {
        assertThat(run(new LimitsVerb())).isZero();
        assertThat(out.toString().lines().map(line -> line.strip().replaceAll(" +", " ")))
                .containsExactly(
                        "RATE SHARE REQUESTS EXCEEDED WAITING LIMIT", "50/s 33 % 90 4 2 sasl:b", "5/s 100 % 7 0 0 /a");
    }

    @Test
    void overloadChangesNothingWithoutARange() {
        assertThat(run(new OverloadVerb())).isZero();
        assertThat(out.toString()).contains("Step 3: bulk reads wait", "loop 93 %", "requests 70");
        assertThat(requests).containsExactly("/commands/flow");
    }

    @Test
    void overloadSendsTheRangeWithAnEnd() {
        assertThat(run(new OverloadVerb(), "--at-least=3", "--at-most=4")).isZero();
        assertThat(requests).contains("/commands/flow_steps?at_least=3&at_most=4&seconds=600");
    }

    @Test
    void overloadTakesADuration() {
        assertThat(run(new OverloadVerb(), "--at-least=3", "--for=2m")).isZero();

        assertThat(requests).contains("/commands/flow_steps?at_least=3&seconds=120");
    }

    @Test
    void overloadRefusesATimeWithoutARange() {
        assertThat(run(new OverloadVerb(), "--for=5")).isEqualTo(2);
        assertThat(requests).isEmpty();
    }

    @Test
    void aServerWithoutFlowControlHasNoStep() {
        answer = "{\"enabled\": false}";
        assertThat(run(new OverloadVerb())).isZero();
        assertThat(out.toString().strip()).isEqualTo("Flow control is off on this server.");
    }
}
