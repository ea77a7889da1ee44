package synod.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Tests of metrics and HTTP commands with a quorum, without one, and on a read-only server. */
@Tag("full")
@ParameterizedClass
@MethodSource("synod.it.conformance.ConformanceTestCase#ensembles")
@ExtendWith(ClusterLogs.class)
class MonitoringIT {
    /** Metrics that are not numbers. */
    private static final List<String> TEXTS = List.of("version", "server_state", "peer_state");

    /** Metrics that public alert rules use, in addition to those of item 205. */
    private static final List<String> ASKED_FOR = List.of(
            "avg_fsynctime min_fsynctime max_fsynctime cnt_fsynctime sum_fsynctime",
            "avg_election_time min_election_time max_election_time cnt_election_time sum_election_time",
            "avg_snapshottime min_snapshottime max_snapshottime cnt_snapshottime sum_snapshottime",
            "avg_unavailable_time min_unavailable_time max_unavailable_time cnt_unavailable_time sum_unavailable_time",
            "cnt_leader_unavailable_time sum_leader_unavailable_time looking_count quit_leading_due_to_disloyal_voter",
            "connection_drop_count stale_sessions_expired digest_mismatches_count unrecoverable_error_count",
            "ensemble_auth_success ensemble_auth_fail ensemble_auth_skip unsuccessful_handshake",
            "outstanding_tls_handshake tls_handshake_exceeded stale_requests_dropped large_requests_rejected");

    /** Commands without an argument. Without a quorum, those before get_trace_mask return an error. */
    private static final List<String> COMMANDS = List.of(
            "ruok",
            "is_read_only",
            "server_stats",
            "stats",
            "configuration",
            "connections",
            "dump",
            "hash",
            "leader",
            "observers",
            "voting_view",
            "watches",
            "watches_by_path",
            "watch_summary",
            "connection_stat_reset",
            "stat_reset",
            "observer_connection_stat_reset",
            "get_trace_mask",
            "environment",
            "system_properties",
            "zabstate");

    private final Map<ServerProcess, Integer> adminPorts = new HashMap<>();
    private final Shape shape;

    MonitoringIT(Shape shape) {
        this.shape = shape;
    }

    private Cluster start(boolean mayOnlyRead) throws IOException {
        Cluster cluster = Cluster.prepare(shape, List.of("admin.enableServer=true", "admin.serverAddress=127.0.0.1"));
        for (ServerProcess server : cluster.servers()) {
            int port = Ports.free();
            adminPorts.put(server, port);
            server.configure("admin.serverPort=" + port);
            server.javaOptions("-Xmx256m", "-Dreadonlymode.enabled=" + mayOnlyRead);
        }
        cluster.startAll();
        cluster.awaitServing();
        return cluster;
    }

    private HttpResponse<String> ask(ServerProcess server, String method, String command) {
        try {
            return Http.at(Objects.requireNonNull(adminPorts.get(server))).send(method, "/commands/" + command);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private JsonNode get(ServerProcess server, String command) throws IOException {
        HttpResponse<String> reply = ask(server, "GET", command);
        assertThat(reply.statusCode()).as(command).isEqualTo(200);
        return new ObjectMapper().readTree(reply.body());
    }

    /** Returns the commands that return an error. */
    private List<String> failing(ServerProcess server) throws IOException {
        List<String> failing = new ArrayList<>();
        for (String command : COMMANDS) {
            if (!get(server, command).get("error").isNull()) {
                failing.add(command);
            }
        }
        return failing;
    }

    private static ServerProcess killAllButOneFollower(Cluster cluster) {
        ServerProcess last = cluster.awaitFollower();
        cluster.servers().stream().filter(server -> server != last).forEach(ServerProcess::kill);
        return last;
    }

    private static Map<String, String> figures(ServerProcess server) {
        Map<String, String> figures = new HashMap<>();
        for (String line : server.ask("mntr").orElse("").lines().toList()) {
            String[] parts = line.split("\t", -1);
            assertThat(parts).as(line).hasSize(2);
            figures.put(parts[0].substring("zk_".length()), parts[1]);
        }
        return figures;
    }

    private static long number(ServerProcess server, String name) {
        return Long.parseLong(figures(server).getOrDefault(name, "none"));
    }

    /** Requires that {@code mntr} and HTTP return each metric as the same type of number. */
    private void assertNumbers(ServerProcess server) throws IOException {
        JsonNode json =
                new ObjectMapper().readTree(ask(server, "GET", "monitor").body());
        figures(server).forEach((name, value) -> {
            if (TEXTS.contains(name)) {
                assertThat(json.get(name).isTextual()).as(name).isTrue();
            } else {
                assertThat(value).as(name).matches("-?\\d+(\\.\\d+(E-?\\d+)?)?");
                assertThat(json.get(name).isIntegralNumber()).as(name).isEqualTo(!value.contains("."));
            }
        });
    }

    @Test
    void allMetricsExistAndAreNumbers() throws IOException {
        try (Cluster cluster = start(false)) {
            for (ServerProcess server : cluster.servers()) {
                assertNumbers(server);
                for (String names : ASKED_FOR) {
                    assertThat(figures(server)).containsKeys(names.split(" ", -1));
                }
                assertThat(number(server, "cnt_election_time")).isPositive();
                assertThat(failing(server)).isEmpty();
                HttpResponse<String> head = ask(server, "HEAD", "monitor");
                assertThat(head.statusCode()).isEqualTo(200);
                assertThat(head.body()).isEmpty();
                assertThat(head.headers().firstValueAsLong("content-length").orElse(0))
                        .isGreaterThan(1_000);
            }
        }
    }

    @Test
    void metricsWorkWithoutAQuorum() throws IOException {
        try (Cluster cluster = start(false)) {
            ServerProcess last = killAllButOneFollower(cluster);
            await("the server stops serving clients")
                    .until(() -> !get(last, "ruok").get("error").isNull());
            assertThat(failing(last))
                    .containsExactlyElementsOf(COMMANDS.subList(0, COMMANDS.indexOf("get_trace_mask")));
            assertThat(last.ask("ruok")).contains("imok");
            assertThat(ask(last, "HEAD", "ruok").statusCode()).isEqualTo(200);
            HttpResponse<String> monitor = ask(last, "GET", "monitor");
            assertThat(monitor.statusCode()).isEqualTo(500);
            if (shape.product() == Product.APACHE) {
                assertThat(last.ask("mntr").orElse("")).contains("not currently serving");
                return;
            }
            assertNumbers(last);
            assertThat(figures(last))
                    .containsEntry("server_state", "looking")
                    .containsEntry("peer_state", "looking")
                    .containsEntry("znode_count", "5");
            assertThat(number(last, "looking_count")).isGreaterThan(number(last, "cnt_election_time"));
            assertThat(monitor.body()).contains("\"looking\"", "not currently serving");
        }
    }

    @Test
    void readOnlyServerReportsItsState() throws IOException {
        try (Cluster cluster = start(true)) {
            ServerProcess last = killAllButOneFollower(cluster);
            await("the server is read-only")
                    .until(() -> last.ask("isro").orElse("").equals("ro"));
            assertThat(failing(last)).containsExactly("leader");
            assertThat(get(last, "is_read_only").get("read_only").asBoolean()).isTrue();
            assertThat(get(last, "server_stats").get("read_only").asBoolean()).isTrue();
            assertThat(get(last, "monitor").get("server_state").asText()).isEqualTo("read-only");
            assertNumbers(last);
        }
    }
}
