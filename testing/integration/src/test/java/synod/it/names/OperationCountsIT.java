package synod.it.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.WatcherType;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.Shape;

/** Sends the same requests to ZooKeeper 3.10 and to Synod, and compares the counters that are new in that release. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
@ExtendWith(ClusterLogs.class)
class OperationCountsIT {
    private static final Pattern COUNTER = Pattern.compile("zk_((?:op_count|ttl_node)_\\w+)\t(\\d+)");

    @Test
    void namesAndValuesAreEqual() throws Exception {
        assertThat(counts(Product.SYNOD)).containsEntry("op_count_set_acl", 1L).isEqualTo(counts(Product.APACHE));
    }

    private static Map<String, Long> counts(Product product) throws Exception {
        try (Cluster cluster = Cluster.prepare(
                        new Shape(product, 1), List.of("extendedTypesEnabled=true", Clients.LONG_SESSIONS))
                .useApacheRelease("3.10")
                .startAndWait()) {
            try (ZooKeeper client = Clients.connect(cluster.connectString())) {
                write(client);
                read(client);
            }
            Map<String, Long> counts = new TreeMap<>();
            COUNTER.matcher(cluster.servers().get(0).ask("mntr").orElseThrow())
                    .results()
                    .forEach(line -> counts.put(line.group(1), Long.valueOf(line.group(2))));
            // The number of pings depends on the time.
            counts.merge("op_count_total", -Objects.requireNonNull(counts.remove("op_count_ping")), Long::sum);
            return counts;
        }
    }

    private static void write(ZooKeeper client) throws Exception {
        client.addAuthInfo("digest", new byte[] {'a', ':', 'b'});
        client.create("/a", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        client.create("/container", null, Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
        for (String path : List.of("/t1", "/t2", "/t3")) {
            client.create(path, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, 3_600_000);
        }
        client.setData("/t1", null, -1);
        client.setACL("/a", Ids.OPEN_ACL_UNSAFE, -1);
        client.delete("/t1", -1);
        client.multi(List.of(Op.check("/a", 0), Op.delete("/t2", -1), Op.delete("/container", -1)));
        assertThatThrownBy(() -> client.delete("/none", -1)).isInstanceOf(KeeperException.NoNodeException.class);
        assertThatThrownBy(() -> client.multi(List.of(Op.delete("/t3", -1), Op.check("/a", 9))))
                .isInstanceOf(KeeperException.BadVersionException.class);
    }

    private static void read(ZooKeeper client) throws Exception {
        client.sync("/", (code, path, context) -> {}, null);
        client.exists("/none", false);
        client.getData("/a", false, null);
        client.getACL("/a", null);
        client.getChildren("/", false);
        client.getChildren("/", false, null);
        client.getAllChildrenNumber("/");
        client.getEphemerals();
        client.whoAmI();
        client.multi(List.of(Op.getData("/a"), Op.getChildren("/a")));
        client.addWatch("/a", AddWatchMode.PERSISTENT);
        client.removeAllWatches("/a", WatcherType.Any, false);
    }
}
