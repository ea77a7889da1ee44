package synod.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.Cluster;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Shape;
import synod.testkit.SharesServers;

/** Tests of the HTTP commands: items 210 and 211. */
@Tag("full")
@ParameterizedClass
@MethodSource("synod.it.conformance.ConformanceTestCase#standalone")
@SharesServers
class AdminIT extends ConformanceTestCase {
    /** Names of each command, followed by the fields of its reply on a single server. */
    private static final List<String> COMMANDS = List.of(
            "configuration conf config: client_port data_dir data_log_dir tick_time max_client_cnxns"
                    + " min_session_timeout max_session_timeout server_id client_port_listen_backlog",
            "connections cons: connections secure_connections",
            "connection_stat_reset crst:",
            "dirs: datadir_size logdir_size",
            "dump: expiry_time_to_session_ids session_id_to_ephemeral_paths",
            "environment env envi: zookeeper.version host.name java.version os.name user.dir",
            "get_trace_mask gtmk: tracemask",
            "hash: digests",
            "initial_configuration icfg: initial_configuration",
            "is_read_only isro: read_only",
            "last_snapshot lsnp: zxid timestamp",
            "monitor mntr: version server_state avg_latency max_latency min_latency packets_received packets_sent"
                    + " num_alive_connections outstanding_requests znode_count watch_count ephemerals_count"
                    + " approximate_data_size open_file_descriptor_count max_file_descriptor_count",
            "observers obsr: synced_observers observers",
            "observer_connection_stat_reset orst:",
            "ruok:",
            "server_stats srvr: version read_only server_stats client_response node_count",
            "stats stat: version read_only server_stats client_response node_count connections secure_connections",
            "stat_reset srst:",
            "system_properties sysp: java.version os.name user.dir",
            "voting_view: current_config",
            "watches wchc: session_id_to_watched_paths",
            "watches_by_path wchp: path_to_session_ids",
            "watch_summary wchs: num_connections num_paths num_total_watches",
            "zabstate: voting zabstate");

    private int port;

    AdminIT(Shape shape) {
        super(shape);
    }

    private Cluster start() {
        port = Ports.free();
        Cluster servers = Cluster.start(
                shape(),
                TICK_MILLIS,
                List.of("admin.enableServer=true", "admin.serverAddress=127.0.0.1", "admin.serverPort=" + port));
        await("the HTTP port is open")
                .ignoreExceptionsInstanceOf(java.io.IOException.class)
                .until(() -> get("ruok").get("error").isNull());
        return servers;
    }

    private HttpResponse<String> ask(String method, String path) throws Exception {
        return Http.at(port).send(method, path);
    }

    private JsonNode get(String command) throws Exception {
        HttpResponse<String> reply = ask("GET", "/commands/" + command);
        assertThat(reply.statusCode()).as(command).isEqualTo(200);
        assertThat(reply.headers().firstValue("content-type").orElse("")).startsWith("application/json");
        return new ObjectMapper().readTree(reply.body());
    }

    @Test
    void item210EveryCommandReturnsItsFields() throws Exception {
        try (Cluster servers = start();
                RawSession session = RawSession.open(servers.servers().get(0), RawSession.TIMEOUT_MILLIS)) {
            session.create("/a").ok();
            session.get("/a", true).ok();
            for (String command : COMMANDS) {
                String[] sides = command.split(":", -1);
                String[] names = sides[0].split(" ", -1);
                for (String name : names) {
                    JsonNode reply = get(name);
                    assertThat(reply.get("command").asText()).isEqualTo(names[0]);
                    assertThat(reply.get("error").isNull()).as(name).isTrue();
                    for (String field : sides[1].strip().split(" ", -1)) {
                        assertThat(field.isEmpty() || reply.has(field))
                                .as("%s returns %s", name, field)
                                .isTrue();
                    }
                }
            }
            assertThat(get("lead").get("error").isTextual()).isTrue();
            assertThat(get("nothing").get("error").isTextual()).isTrue();
            assertThat(get("nothing").get("command").asText()).isEqualTo("nothing");
            assertThat(get("srvr").get("server_stats").get("server_state").asText())
                    .isEqualTo("standalone");
            assertThat(get("mntr").get("znode_count").isIntegralNumber()).isTrue();
            assertThat(get("wchp").get("path_to_session_ids").get("/a").get(0).asLong())
                    .isEqualTo(session.sessionId());
            JsonNode connection = get("cons").get("connections").get(0);
            assertThat(connection.get("session_id").asLong()).isEqualTo(session.sessionId());
            assertThat(connection.get("remote_socket_address").asText()).startsWith("127.0.0.1:");
            assertThat(ask("TRACE", "/commands").statusCode()).isEqualTo(403);
            assertThat(ask("PUT", "/commands/ruok").statusCode()).isEqualTo(405);
            // Synod has its web console at the root.
            assertThat(ask("GET", "/unknown").statusCode()).isEqualTo(404);
            assertThat(ask("GET", "/commands").body()).contains("href=\"/commands/monitor\"");
        }
    }

    @Test
    void item211TraceMaskMustBeANumber() throws Exception {
        try (Cluster servers = start()) {
            assertThat(servers.servers()).hasSize(1);
            for (String wrong : List.of("stmk", "set_trace_mask?traceMask=abc", "stmk?traceMask=")) {
                assertThat(get(wrong).get("error").isTextual()).as(wrong).isTrue();
            }
            JsonNode set = get("stmk?traceMask=5");
            assertThat(set.get("tracemask").asLong()).isEqualTo(5);
            assertThat(set.get("error").isNull()).isTrue();
            assertThat(get("gtmk").get("tracemask").asLong()).isEqualTo(5);
        }
    }
}
