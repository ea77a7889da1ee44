package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.server.http.RouteDescriptions;
import synod.testkit.FourLetters;
import synod.testkit.Wire;

/** Checks the answers of a server against the rules of tools that read them. */
final class MonitoringToolsTest extends ServersTestCase {
    /** The keys that the receiver of OpenTelemetry reads as whole numbers. Zabbix reads them too. */
    private static final String WHOLE_NUMBERS = """
            max_latency min_latency packets_received packets_sent num_alive_connections outstanding_requests znode_count
            watch_count ephemerals_count approximate_data_size open_file_descriptor_count max_file_descriptor_count
            synced_followers pending_syncs""";

    private static final String OF_ZABBIX = """
            uptime commit_count diff_count snap_count looking_count global_sessions local_sessions connection_drop_count
            connection_rejected connection_revalidate_count revalidate_count avg_latency bytes_received_count
            avg_election_time cnt_election_time avg_fsynctime cnt_fsynctime avg_snapshottime cnt_snapshottime quorum_size
            synced_non_voting_followers synced_observers learners""";

    private static final String OF_CONNECTION =
            "max_latency min_latency avg_latency packets_sent packets_received outstanding_requests";

    private static final Pattern ROUTE = Pattern.compile("(?ms)^    \"(/[^\"]*)\" : \\{$(.*?)^    }");
    private static final Pattern EXAMPLE = Pattern.compile("\"name\" : \"(\\w+)\",\\s+\"example\" : \"([^\"]*)\"");

    private static List<String> words(String text) {
        return List.of(text.strip().split("\\s+", -1));
    }

    /** Item 45: Telegraf needs a word with "-" and "." as the key, and the exporter needs a number as the value. */
    private static String checkedMntr(Server server) throws IOException {
        String reply = FourLetters.ask(server.clientPort(), "mntr");
        assertThat(reply.lines())
                .allMatch(line ->
                        line.matches("zk_(version|server_state|peer_state)\t\\w.*|zk_[\\w.-]+\t-?\\d+(\\.\\d+)?"));
        return reply;
    }

    @Test
    void nameOfAZnodeDoesNotBreakMntr() throws IOException {
        Server server = alone("4lw.commands.whitelist=mntr\n");
        try (Wire wire = session(server)) {
            for (String path : List.of("/my-app v1.0", "/a-b", "/a_b", "/solr-9.1")) {
                writeWithQuota(wire, path);
            }
        }
        String suffix = "_quota_count_limit_per_namespace\t10";
        assertThat(checkedMntr(server).lines().filter(line -> line.endsWith(suffix)))
                .map(line -> line.replace(suffix, ""))
                .containsExactlyInAnyOrder(
                        "zk_my-app_v1.0", "zk_my_app_v1_0", "zk_a-b", "zk_a_b", "zk_solr-9.1", "zk_solr_9_1");
    }

    /** Apache ZooKeeper's own tests require that the counter is absent until a quota refuses a request. */
    @Test
    void quotaCounterAppearsOnlyWithARefusal() throws IOException {
        Server server = alone("4lw.commands.whitelist=mntr\n");
        try (Wire wire = session(server)) {
            writeWithQuota(wire, "/app");
        }
        assertThat(checkedMntr(server)).contains("zk_app_quota_count_usage").doesNotContain("quota_exceeded");
        assertThat(get(server, "/commands/monitor")).doesNotContain("quota_exceeded");
    }

    @Test
    @Tag("full")
    void monitorReportsAnErrorAndItsMetricsWithoutAQuorum() throws IOException {
        List<Server> three = ensemble("4lw.commands.whitelist=mntr\n");
        Server last = awaitLeader();
        assertThat(get(last, "/commands/monitor")).startsWith("HTTP/1.1 200 ").containsPattern("\"error\" ?: ?null");
        List.copyOf(three).stream().filter(server -> server != last).forEach(this::close);

        await(() -> get(last, "/commands/monitor").contains("\"looking\""));

        assertThat(get(last, "/commands/monitor"))
                .startsWith("HTTP/1.1 500 ")
                .contains("not currently serving requests", "\"znode_count\"");
        assertThat(checkedMntr(last)).contains("zk_server_state\tlooking");
    }

    /** Items 45, 52 and 58, with one ensemble. */
    @Test
    @Tag("full")
    void toolsFindTheirFieldsAndExamplesWork() throws IOException {
        List<Server> three = ensemble(SUPER + "4lw.commands.whitelist=mntr\n");
        Server leader = awaitLeader();
        try (Wire wire = session(leader)) {
            write(wire, "/a", "");
            String mntr = checkedMntr(leader);
            words(WHOLE_NUMBERS).forEach(key -> assertThat(mntr).containsPattern("\nzk_" + key + "\t\\d+\n"));
            String monitor = get(leader, "/commands/monitor");
            assertThat(monitor).contains("\"server_state\" : \"leader\"", "\"version\" : \"3.9");
            assertNumbers(monitor, WHOLE_NUMBERS + " " + OF_ZABBIX);
            String connections = get(leader, "/commands/connections");
            assertThat(connections)
                    .contains("\"connections\" : [", "\"secure_connections\" : [", "\"remote_socket_address\" : \"");
            assertNumbers(connections, OF_CONNECTION);
        }
        for (Server server : three) {
            awaitLine(server, "\ncommit_count 2\n");
            assertThat(checkedMntr(server))
                    .contains(server == leader ? "zk_proposal_count\t2\n" : "zk_learner_commit_received_count\t2\n");
        }
        Map<String, String> routes = routes(leader);
        // These routes need a second ensemble, or never end. MirrorLinkTest, ChangeStreamTest and OperationPagesIT use
        // them.
        routes.keySet().removeIf(path -> path.matches("/changes|/mirror|/commands/mirror_.*"));
        // The stream never ends, and the tree has examples for several methods. ApiTest uses them.
        routes.keySet().removeIf(path -> path.matches("/api/v1/(events|tree/)"));
        // A restore needs the path of a subtree. HistoryApiTest uses it.
        routes.remove("/api/v1/restore/");
        routes.remove("/api/v1/undo/");
        // A revocation needs a session. StuckClientsTest uses it.
        routes.remove("/api/v1/revocation/");
        // This command needs POST. AdminAccessTest uses it.
        routes.remove("/commands/shed_connections");

        routes.forEach((path, description) -> assertExampleWorks(leader, path, description));
    }

    private static void assertNumbers(String json, String fields) {
        words(fields).forEach(field -> assertThat(json).containsPattern("\"" + field + "\" : \\d"));
    }

    private static void assertExampleWorks(Server server, String path, String description) {
        String query = EXAMPLE.matcher(description)
                .results()
                // The servers of a test do not know the HTTP ports of the others.
                .filter(example -> !example.group(1).equals("member"))
                .map(example -> example.group(1) + "=" + URLEncoder.encode(example.group(2), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        assertThat(getAsSuper(server, path + "?" + query))
                .as(path)
                .startsWith(description.contains("Always returns 503") ? "HTTP/1.1 503 " : "HTTP/1.1 200 ")
                .doesNotContain("\"error\" : \"", "\"error\":\"");
    }

    private static Map<String, String> routes(Server server) {
        Map<String, String> routes = new LinkedHashMap<>();
        ROUTE.matcher(get(server, RouteDescriptions.PATH))
                .results()
                .forEach(route -> routes.put(route.group(1), route.group(2)));
        assertThat(routes).isNotEmpty();
        return routes;
    }

    @Test
    void descriptionHasExactlyTheRoutesOfTheServer() throws IOException {
        Server server = alone("admin.commandURL=/do\n");
        String hint = get(server, "/missing");
        List<String> paths = new ArrayList<>(words(hint.substring(hint.indexOf("see /do ") + "see /do ".length())));
        Pattern.compile("href=\"([^\"]+)\"")
                .matcher(get(server, "/do"))
                .results()
                .forEach(link -> paths.add(link.group(1)));
        assertThat(routes(server).keySet()).containsExactlyInAnyOrderElementsOf(paths);
    }

    @Test
    void everyPathOfTheAdminPortIsInTheDocumentation() throws IOException {
        String page = Files.readString(Path.of("../../docs/reference/http-api.md"));

        assertThat(routes(alone("")).keySet())
                .hasSizeGreaterThan(50)
                .filteredOn(path -> !path.startsWith("/commands/") && !page.contains(path.replaceFirst("/$", "")))
                .isEmpty();
    }
}
