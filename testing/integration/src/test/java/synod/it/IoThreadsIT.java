package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.AsyncCallback.StatCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Apache's clients at a server with I/O threads. Each write sends an event to all of them, so the batches are large enough. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class IoThreadsIT {
    private static final int CLIENTS = 32;
    private static final int WRITES_OF_EACH = 20;
    private static final String PATH = "/shared";

    private final Queue<String> faults = new ConcurrentLinkedQueue<>();

    @Test
    void eventsComeBeforeTheRepliesThatShowTheirChange() throws Exception {
        List<ZooKeeper> clients = new ArrayList<>();
        try (Cluster cluster = Cluster.start(new Shape(Product.SYNOD, 1), 2_000, List.of("synod.ioThreads=2"))) {
            ServerProcess server = cluster.servers().get(0);
            try {
                for (int i = 0; i < CLIENTS; i++) {
                    clients.add(Clients.connect(cluster.connectString(), 40_000, event -> {}));
                }
                clients.get(0).create(PATH, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                long before = nanosOfIoThreads(server);
                writeAndRead(clients);
                assertThat(faults).isEmpty();
                assertThat(clients.get(0).exists(PATH, false).getVersion()).isEqualTo(CLIENTS * WRITES_OF_EACH);
                assertThat(nanosOfIoThreads(server)).isGreaterThan(before);
                assertThat(server.countInLog("unexpected error")).isZero();
                assertThat(server.stop()).as("a stop with open connections").isZero();
                server.start();
                cluster.awaitServing();
            } finally {
                for (ZooKeeper client : clients) {
                    client.close();
                }
            }
        }
    }

    /** The client itself checks the order of the replies. One thread of it calls the watcher and the callbacks, in the order of arrival. */
    private void writeAndRead(List<ZooKeeper> clients) throws KeeperException, InterruptedException {
        CountDownLatch replies = new CountDownLatch(2 * CLIENTS * WRITES_OF_EACH);
        List<AtomicInteger> events = new ArrayList<>();
        for (ZooKeeper client : clients) {
            AtomicInteger count = new AtomicInteger();
            events.add(count);
            client.addWatch(
                    PATH,
                    event -> count.addAndGet(event.getType() == EventType.NodeDataChanged ? 1 : 0),
                    AddWatchMode.PERSISTENT);
        }
        for (int i = 0; i < CLIENTS * WRITES_OF_EACH; i++) {
            ZooKeeper client = clients.get(i % CLIENTS);
            AtomicInteger count = events.get(i % CLIENTS);
            StatCallback check = (code, path, context, stat) -> {
                if (code != 0 || stat.getVersion() > count.get()) {
                    faults.add("code " + code + " and " + stat + " after " + count + " events");
                }
                replies.countDown();
            };
            client.setData(PATH, new byte[i % 7 == 0 ? 50_000 : 100], -1, check, null);
            client.getData(
                    PATH,
                    false,
                    (code, path, context, data, stat) -> check.processResult(code, path, context, stat),
                    null);
        }
        assertThat(replies.await(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
    }

    private static long nanosOfIoThreads(ServerProcess server) throws IOException {
        long nanos = 0;
        for (Path thread : ioThreads(server)) {
            nanos +=
                    Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[0]);
        }
        return nanos;
    }

    private static List<Path> ioThreads(ServerProcess server) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of("/proc/" + server.pid() + "/task"))) {
            for (Path thread : all) {
                if (name(thread).startsWith("synod-io-")) {
                    found.add(thread);
                }
            }
        }
        assertThat(found).hasSize(2);
        return found;
    }

    /** Returns an empty name for a thread that has ended. */
    private static String name(Path thread) throws IOException {
        try {
            return Files.readString(thread.resolve("comm"));
        } catch (IOException e) {
            if (Files.exists(thread)) {
                throw e;
            }
            return "";
        }
    }
}
