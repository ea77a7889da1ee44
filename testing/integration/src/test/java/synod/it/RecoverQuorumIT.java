package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockServiceException;
import synod.fencing.FencingToken;
import synod.it.cluster.Clients;
import synod.server.files.Directories;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** {@code synod recover quorum} on real servers, each with a {@code dataLogDir}. Server 3 survives, and lacks the last write. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
class RecoverQuorumIT {
    /** The client's own timer outlasts the test, so only a server can tell it of the expiry. */
    private static final int SESSION_MILLIS = 1_200_000;

    @TempDir
    Path folder;

    private final Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of());
    private final List<ServerProcess> lost = cluster.servers().subList(0, 2);
    private final ServerProcess survivor = cluster.servers().get(2);
    private final int adminPort = Ports.free();

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void start() throws Exception {
        cluster.servers()
                .forEach(server ->
                        server.configure("dataLogDir=" + server.folder().resolve("log")));
        // Only the survivor's short limit delays the recovery.
        lost.forEach(server -> server.configure("maxSessionTimeout=" + SESSION_MILLIS));
        survivor.configure("admin.enableServer=true\nadmin.serverAddress=127.0.0.1\nadmin.serverPort=" + adminPort);
        Commands.Outcome token =
                synod("token", "create", "me", "--role", "admin", "--data-dir", survivor.folder() + "/data");
        Files.writeString(folder.resolve("auth"), token.out());
        cluster.startAndWait();
        try (ZooKeeper zk = Clients.connect(survivor.address())) {
            create(zk, "/kept", CreateMode.PERSISTENT);
        }
    }

    private Commands.Outcome synod(String... words) throws Exception {
        return new Commands(folder, survivor.address()).run("", words);
    }

    private Commands.Outcome recover(String... options) throws Exception {
        List<String> words = new ArrayList<>(List.of("recover", "quorum", "--auth-file", folder + "/auth"));
        words.addAll(List.of(options));
        return synod(words.toArray(String[]::new));
    }

    private static String codeOf(Commands.Outcome preview) {
        assertThat(preview.code()).as(preview.toString()).isZero();
        return preview.out().substring(preview.out().lastIndexOf(' ')).strip();
    }

    private static long create(ZooKeeper zk, String path, CreateMode mode) throws Exception {
        zk.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, mode);
        return zk.exists(path, false).getCzxid();
    }

    private static void replace(ServerProcess server) throws Exception {
        server.wipe();
        Directories.delete(server.folder().resolve("log"));
        server.start();
    }

    /** On a busy machine, the first call of gRPC can outlast the timeout of a connect. */
    private static LockClient connectLocks(List<String> servers) {
        return Await.await("the lock service")
                .ignoreException(LockServiceException.class)
                .until(() -> LockClient.connect(LockClientSettings.of(String.join(",", servers))), client -> true);
    }

    private void awaitState(String state) {
        Await.text(() -> survivor.ask("port").orElse(""), "state=" + state);
    }

    private void assertAllHaveOnlyTheKeptZnode() throws Exception {
        cluster.awaitServing();
        for (ServerProcess server : cluster.servers()) {
            try (ZooKeeper zk = Clients.connect(server.address())) {
                assertThat(zk.getChildren("/", false)).contains("kept").doesNotContain("lost", "ephemeral");
            }
        }
    }

    private static void assertQuarantined(ServerProcess server) {
        assertThat(server.folder().resolve("data/synod-aside/1/synod/snapshots"))
                .isDirectory();
        assertThat(server.folder().resolve("log/synod-aside/1/synod/journal")).isNotEmptyDirectory();
    }

    @Test
    void stuckEnsembleRecoversAndClientLearnsOfItsExpiry() throws Exception {
        start();
        Commands.Outcome refused = recover();
        assertThat(refused.code()).isOne();
        assertThat(refused.err()).contains("a quorum works");
        try (ZooKeeper old = Clients.connect(lost.get(0).address(), SESSION_MILLIS, event -> {})) {
            create(old, "/ephemeral", CreateMode.EPHEMERAL);
            Await.text(() -> survivor.ask("dump").orElse(""), "/ephemeral");
            survivor.stop();
            long lostZxid = create(old, "/lost", CreateMode.PERSISTENT);
            lost.forEach(ServerProcess::kill);
            survivor.start();
            for (ServerProcess server : lost) {
                replace(server);
            }
            awaitState("stuck");
            // The admin port shows the state that the event loop publishes, which can be a second older.
            Await.text(() -> Http.at(adminPort).get("/health/ready").body(), "\"state\":\"stuck\"");
            assertThat(synod("status").out()).contains("stuck", "A lost quorum");
            assertThat(Http.at(adminPort).get("/doctor").body()).contains("stuck", "A lost quorum");

            Commands.Outcome done = recover("--apply", codeOf(recover()));
            assertThat(done.out()).as(done.err()).contains("Done. Timeline 2");
            Await.until(() -> !old.getState().isAlive());
            assertAllHaveOnlyTheKeptZnode();
            assertQuarantined(survivor);
            try (ZooKeeper zk = Clients.connect(survivor.address())) {
                assertThat(create(zk, "/new", CreateMode.PERSISTENT)).isGreaterThan(lostZxid);
            }
        }
    }

    @Test
    void oldServerRejoinsAndLocksWaitAndGetHigherTokens() throws Exception {
        ServerProcess returning = lost.get(0);
        // Only the leader grants locks, and any server may lead.
        List<String> lockServers = new ArrayList<>();
        for (ServerProcess server : cluster.servers()) {
            int port = Ports.free();
            server.configure("synod.locks.port=" + port);
            lockServers.add("127.0.0.1:" + port);
        }
        start();
        survivor.stop();
        FencingToken lostToken;
        try (ZooKeeper zk = Clients.connect(returning.address());
                LockClient locks = connectLocks(lockServers);
                HeldLock held = locks.acquire("job")) {
            create(zk, "/lost", CreateMode.PERSISTENT);
            lostToken = held.token();
        }
        lost.forEach(ServerProcess::kill);
        survivor.start();
        replace(lost.get(1));
        awaitState("no-quorum");
        Await.until(() -> recover().out().matches("(?s).*\n1 +unreachable.*\n2 +(empty|contained).*"));
        assertThat(recover("--apply", "0").err()).contains("nothing was changed");
        assertThat(survivor.folder().resolve("data/synod-aside")).doesNotExist();
        Commands.Outcome done = recover("--apply", codeOf(recover()));
        assertThat(done.code()).as(done.toString()).isZero();

        try (LockClient locks = connectLocks(lockServers)) {
            assertThat(locks.tryAcquire("job", Duration.ofSeconds(3))).isEmpty();
            returning.start();
            assertAllHaveOnlyTheKeptZnode();
            assertQuarantined(returning);
            assertThat(locks.tryAcquire("job", Cluster.MAX_WAIT.multipliedBy(2))
                            .orElseThrow()
                            .token())
                    .isGreaterThan(lostToken);
        }
        // The other two vote, and the new files survive a crash.
        survivor.kill();
        try (ZooKeeper zk = Clients.connect(returning.address())) {
            create(zk, "/new", CreateMode.PERSISTENT);
        }
        survivor.start();
        assertAllHaveOnlyTheKeptZnode();
    }
}
