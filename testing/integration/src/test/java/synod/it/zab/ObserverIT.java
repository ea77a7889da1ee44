package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;

/** A server of this project observes an ensemble of Apache ZooKeeper. */
@ExtendWith(ClusterLogs.class)
@Tag("full")
class ObserverIT {
    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void observerServesClientsOfAnApacheEnsemble() throws Exception {
        Cluster cluster = Cluster.startMixed(
                List.of(Product.APACHE, Product.APACHE, Product.APACHE, Product.ZAB), List.of(4), List.of());
        assertThat(cluster.servers().get(3).mode()).isEqualTo("observer");
        LinkedBlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();
        ZooKeeper here = Clients.connect(cluster.servers().get(3).address());
        ZooKeeper there = Clients.connect(cluster.servers().get(0).address());
        here.create("/a", bytes("x"), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        here.create("/a/e", bytes("y"), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        there.sync("/", (code, path, context) -> {}, null);
        Stat stat = new Stat();
        assertThat(there.getData("/a/e", false, stat)).isEqualTo(bytes("y"));
        assertThat(stat.getEphemeralOwner()).isEqualTo(here.getSessionId());
        here.getData("/a", events::add, null);
        there.setData("/a", bytes("z"), 0);
        assertThat(events.poll(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS)).isNotNull();
        assertThat(here.getData("/a", false, null)).isEqualTo(bytes("z"));
        here.close();
        there.close();
    }
}
