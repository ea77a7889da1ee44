package synod.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Backup;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Compares the metrics of Synod and Apache ZooKeeper after the same requests: item 35 of the operations. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class CountersIT {
    private static final int TICK_MILLIS = 10_000;
    private static final String NAMES = """
            znode_count ephemerals_count watch_count approximate_data_size global_sessions local_sessions
            packets_received packets_sent bytes_received_count response_bytes connection_request_count
            connection_revalidate_count connection_rejected auth_failed_count sum_node_created_watch_count
            sum_node_deleted_watch_count sum_node_changed_watch_count sum_node_children_watch_count""";

    /** Asks over HTTP, because the request and the reply of {@code mntr} would count too. */
    private static Map<String, Long> figures(int port) throws IOException {
        JsonNode all = new ObjectMapper()
                .readTree(URI.create("http://127.0.0.1:" + port + "/commands/monitor")
                        .toURL());
        return Stream.of(NAMES.split("\\s+", -1))
                .collect(Collectors.toMap(
                        name -> name, name -> all.required(name).asLong()));
    }

    private static void use(RawSession writer, RawSession watcher) throws IOException {
        writer.create("/app").ok();
        for (int i = 0; i < 20; i++) {
            String path = "/app/n" + i;
            watcher.exists(path, true).is(Code.NONODE);
            watcher.children("/app", i % 2 == 0).ok();
            writer.create(path, i % 3 == 0 ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT, Ids.OPEN_ACL_UNSAFE)
                    .ok();
            writer.create(path).is(Code.NODEEXISTS);
            watcher.get(path, true).ok();
            writer.get(path, true).ok();
            writer.set(path, "x".repeat(i)).ok();
            watcher.get(path, true).ok();
            if (i % 4 == 0) {
                writer.delete(path).ok();
            }
        }
        watcher.ping();
    }

    /** Runs the requests, and returns the growth of each figure as soon as it passes a check. */
    private static Map<String, Long> growth(Product product, Consumer<Map<String, Long>> check) throws IOException {
        int port = Ports.free();
        try (Cluster cluster = Cluster.start(new Shape(product, 1), TICK_MILLIS, Backup.settings(port))) {
            ServerProcess server = cluster.servers().get(0);
            Map<String, Long> before = figures(port);
            try (RawSession first = RawSession.open(server, 20 * TICK_MILLIS);
                    RawSession writer = first.moveTo(server);
                    RawSession watcher = RawSession.open(server, 20 * TICK_MILLIS)) {
                use(writer, watcher);
                Map<String, Long> growth = new TreeMap<>();
                // ZooKeeper counts a reply after it has sent it.
                await().untilAsserted(() -> {
                    growth.putAll(figures(port));
                    before.forEach((name, value) -> growth.merge(name, -value, Long::sum));
                    check.accept(growth);
                });
                return growth;
            }
        }
    }

    @Test
    void sameRequestsGiveTheSameFigures() throws IOException {
        Map<String, Long> ofSynod =
                growth(Product.SYNOD, figures -> assertThat(figures).containsEntry("znode_count", 16L));
        growth(Product.APACHE, figures -> assertThat(figures).isEqualTo(ofSynod));
    }
}
