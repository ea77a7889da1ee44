package synod.it;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Shape;

/** Base of tests that share servers with the other tests of their class. See also {@link synod.testkit.SharesServers}. Each test uses its own root znode. */
@ExtendWith(ClusterLogs.class)
public abstract class ClusterTestCase {
    private static final AtomicInteger NUMBER = new AtomicInteger();

    /** Servers that the tests of a class share. */
    protected final Cluster cluster;

    /** Root znode of this test. */
    protected final String root = "/t" + NUMBER.incrementAndGet();

    private final List<ZooKeeper> clients = new ArrayList<>();

    /** Starts the servers for the first test of the class. */
    protected ClusterTestCase(Shape shape) {
        this(shape, List.of());
    }

    /**
     * Starts the servers for the first test of the class.
     *
     * @param javaOptions further options of the servers' JVMs, the same for all tests of a class
     */
    protected ClusterTestCase(Shape shape, List<String> javaOptions) {
        cluster = ClusterLogs.shared(shape, javaOptions);
    }

    @BeforeEach
    protected final void makeRoot() throws KeeperException, InterruptedException {
        connect().create(root, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    @AfterEach
    protected final void closeClients() throws InterruptedException {
        for (ZooKeeper client : clients) {
            client.close();
        }
    }

    /** Connects a client with a new session. It is closed after the test. */
    protected final ZooKeeper connect() {
        return connect(event -> {});
    }

    /** Connects a client whose connection states go to {@code watcher}. It is closed after the test. */
    protected final ZooKeeper connect(Watcher watcher) {
        ZooKeeper client = Clients.connect(cluster.connectString(), Clients.TIMEOUT_MILLIS, watcher);
        clients.add(client);
        return client;
    }

    /** Connects a client to the server with this index. It is closed after the test. */
    protected final ZooKeeper connect(int server) {
        ZooKeeper client = Clients.connect(cluster.servers().get(server).address());
        clients.add(client);
        return client;
    }

    /** Encodes a text as UTF-8. */
    protected static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Decodes UTF-8. */
    protected static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
