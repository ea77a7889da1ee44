package synod.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.SetDataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockServiceException;
import synod.it.cluster.Clients;
import synod.it.cluster.RawClient;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;
import synod.testkit.ZooCfg;

/** Floods and the limits for single clients, on a server with a small heap. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class FlowLimitsIT {
    private static final String PRINCIPALS = "/synod/limits/principal";
    private static final int CHILDREN = 300;
    private static final int SESSION_MILLIS = 40_000;
    private static final SetDataRequest LARGE_WRITE = new SetDataRequest("/large", new byte[500_000], -1);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<RawClient> greedy = new ArrayList<>();
    private Cluster cluster;
    private ServerProcess server;
    private ZooKeeper operator;

    @BeforeEach
    void start() throws KeeperException, InterruptedException {
        cluster = Cluster.start(
                new Shape(Product.SYNOD, 1),
                2_000,
                List.of("synod.locks.port=0", "synod.locks.address=127.0.0.1", "maxClientCnxns=0", ZooCfg.SUPER_USER),
                List.of("-Xmx256m"));
        cluster.awaitServing();
        server = cluster.servers().get(0);
        operator = logIn("super:test");
        for (String path : List.of("/large", "/list", "/synod", "/synod/limits", PRINCIPALS)) {
            create(path, "");
        }
    }

    @AfterEach
    void stop() throws IOException, InterruptedException {
        for (RawClient client : greedy) {
            client.close();
        }
        threads.shutdownNow();
        operator.close();
        cluster.close();
    }

    private ZooKeeper logIn(String credentials) {
        ZooKeeper client = Clients.connect(server.address(), SESSION_MILLIS, event -> {});
        client.addAuthInfo("digest", credentials.getBytes(StandardCharsets.UTF_8));
        return client;
    }

    private void create(String path, String data) throws KeeperException, InterruptedException {
        operator.create(
                path, data.getBytes(StandardCharsets.UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    private void createChildren() throws KeeperException, InterruptedException {
        for (int i = 0; i < CHILDREN; i++) {
            create("/list/" + i, "");
        }
    }

    private RawClient connectGreedy(String address) throws IOException {
        RawClient client = new RawClient(server, InetAddress.getByName(address));
        greedy.add(client);
        client.handshake(SESSION_MILLIS);
        return client;
    }

    /** Opens a session, lists many children, and writes. */
    private void visit() throws KeeperException, InterruptedException {
        ZooKeeper polite = Clients.connect(server.address(), SESSION_MILLIS, event -> {});
        try {
            assertThat(polite.getChildren("/list", false)).hasSize(CHILDREN);
            polite.setData("/list", new byte[1], -1);
        } finally {
            polite.close();
        }
    }

    private int largeWrites() throws KeeperException, InterruptedException {
        return operator.exists("/large", false).getVersion();
    }

    @Test
    void othersOfTheSameAddressAreServedDuringAFloodOfLargeWrites() throws Exception {
        createChildren();
        AtomicBoolean isOver = new AtomicBoolean();
        AtomicInteger sent = new AtomicInteger();
        List<Future<Void>> writers = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            RawClient client = connectGreedy("127.0.0.1");
            writers.add(threads.submit(() -> {
                for (int xid = 1; !isOver.get(); xid++) {
                    client.send(xid, ZooDefs.OpCode.setData, LARGE_WRITE);
                    sent.incrementAndGet();
                }
                return null;
            }));
        }
        while (largeWrites() < 800) {
            visit();
        }
        isOver.set(true);
        for (Future<Void> writer : writers) {
            writer.get();
        }
        await("all writes").until(() -> largeWrites() == sent.get());
        await("step 0").until(() -> server.countInLog("overload step 0,") == server.countInLog(", before 0:"));
    }

    @Test
    void writesThatWaitForALimitDelayNoOtherClient() throws Exception {
        createChildren();
        create(PRINCIPALS + "/ip:127.0.0.2", "rate=1");
        for (int i = 0; i < 160; i++) {
            RawClient client = connectGreedy("127.0.0.2");
            // The sends end when the test closes the connection.
            Callable<Void> send = () -> {
                client.send(1, ZooDefs.OpCode.setData, LARGE_WRITE);
                client.send(2, ZooDefs.OpCode.setData, LARGE_WRITE);
                return null;
            };
            Future<Void> unused = threads.submit(send);
        }
        while (largeWrites() < 6) {
            visit();
        }
        assertThat(largeWrites()).as("most of the writes still wait").isLessThan(160);
        assertThat(server.countInLog("overload step")).isZero();
    }

    @Test
    void aUserIsLimitedByItsNameAndAWrongNameIsRefused() throws Exception {
        assertThatThrownBy(() -> create(PRINCIPALS + "/ann", "rate=1"))
                .isInstanceOf(KeeperException.BadArgumentsException.class);
        create(PRINCIPALS + "/digest:ann", "watches=1");
        ZooKeeper ann = logIn("ann:secret");
        try {
            ann.exists("/a", true);
            assertThatThrownBy(() -> ann.exists("/b", true)).isInstanceOf(KeeperException.SystemErrorException.class);
            assertThat(ann.exists("/list", false)).isNotNull();
        } finally {
            ann.close();
        }
        assertThat(server.countInLog("see watches= below /synod/limits")).isOne();
    }

    @Test
    void theLimitsOfAnAddressCoverTheLockPort() throws Exception {
        create(PRINCIPALS + "/ip:127.0.0.1", "rate=2 burst=1");
        LockClientSettings settings = LockClientSettings.of(server.addressOf("locks"));
        try (LockClient client = LockClient.connect(settings)) {
            // The client repeats the calls that are refused.
            for (int i = 0; i < 3; i++) {
                try (HeldLock held = client.acquire("job")) {
                    assertThat(held.isHeld()).isTrue();
                }
            }
            assertThat(server.countInLog("see rate= below /synod/limits")).isPositive();
            operator.setData(PRINCIPALS + "/ip:127.0.0.1", "sessions=1".getBytes(StandardCharsets.UTF_8), -1);
            assertThatThrownBy(() -> LockClient.connect(settings))
                    .isInstanceOfSatisfying(
                            LockServiceException.class,
                            e -> assertThat(e.reason()).isEqualTo(LockServiceException.Reason.TOO_MANY));
        }
    }
}
