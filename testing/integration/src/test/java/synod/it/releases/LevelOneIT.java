package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.client.Call;
import synod.client.Client;
import synod.client.Event;
import synod.client.Servers;
import synod.client.Transport;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockOptions;
import synod.it.Commands;
import synod.it.audit.Load;
import synod.it.cluster.Backup;
import synod.it.cluster.Clients;
import synod.kernel.FeatureLevel;
import synod.registry.BranchRecord;
import synod.registry.BranchState;
import synod.registry.EpochId;
import synod.registry.GlobalId;
import synod.registry.OutcomeEntry;
import synod.registry.RegistryCommand;
import synod.registry.RegistryReply;
import synod.registry.RegistryRequest;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Writes data of every service with the release of feature level 1, and upgrades from it. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class LevelOneIT {
    private static final int WRITES = 50;
    private static final int OTHER_RELEASE = 6;
    private static final String REALM = "bank";
    private static final String LOCK = "jobs/report";

    private final int adminPort = Ports.free();
    private final List<String> lockAddresses = new ArrayList<>();

    @TempDir
    Path folder;

    /** The source of a mirror, which never answers. */
    private ServerSocket silentSource;

    /** The data that the old release has written, and the holder of its lock. */
    private record Written(Map<String, String> znodes, List<OutcomeEntry> outcomes, LockClient holder, HeldLock lock) {}

    Release release() {
        return Release.LEVEL_ONE;
    }

    int level() {
        return FeatureLevel.FIRST;
    }

    @BeforeEach
    void openSource() throws IOException {
        silentSource = Ports.listen();
    }

    @AfterEach
    void closeSource() throws IOException {
        silentSource.close();
    }

    private Cluster startOld(int size) throws IOException, InterruptedException {
        String classpath = release().classpath();
        Cluster cluster =
                Cluster.prepare(new Shape(Product.SYNOD, size), List.of("maxSessionTimeout=600000", "snapCount=500"));
        for (ServerProcess server : cluster.servers()) {
            int lockPort = Ports.free();
            lockAddresses.add("127.0.0.1:" + lockPort);
            server.configure("synod.locks.port=" + lockPort);
            server.addJavaOptions(List.of(Znodes.TIMES_TO_LIVE));
            server.useClasspath(classpath);
        }
        Backup.settings(adminPort).forEach(cluster.servers().get(0)::configure);
        return cluster.startAndWait();
    }

    private LockClient lockClient() throws InterruptedException {
        return LockClient.connect(
                LockClientSettings.of(String.join(",", lockAddresses)).withLease(Duration.ofMinutes(1)));
    }

    private static Client registryClient(Cluster cluster) throws InterruptedException {
        return Client.connect(
                Servers.parse(cluster.connectString()), Transport.PLAIN, 60_000, List.of(), new Client.Listener() {
                    @Override
                    public void onEvent(Event event) {}

                    @Override
                    public void onState(Client.State state, String detail) {}
                });
    }

    private static RegistryReply call(Client client, RegistryCommand command) throws InterruptedException {
        return client.call(Call.registry(new RegistryRequest(REALM, command)));
    }

    private static List<OutcomeEntry> outcomes(Cluster cluster) throws InterruptedException {
        try (Client client = registryClient(cluster)) {
            return call(client, new RegistryCommand.Read(GlobalId.FIRST)).entries();
        }
    }

    private String admin(String command) throws IOException {
        return Http.at(adminPort)
                .as(Backup.SUPER_USER)
                .get("/commands/" + command)
                .body();
    }

    private Written write(Cluster cluster, ZooKeeper zk) throws Exception {
        Znodes.write(zk, "/app");
        for (String path : List.of(RegistryRequest.REALMS, RegistryRequest.path(REALM))) {
            zk.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        try (Client client = registryClient(cluster)) {
            EpochId epoch = call(client, new RegistryCommand.Open("teller", 1))
                    .epochs()
                    .get(0)
                    .id();
            call(
                    client,
                    new RegistryCommand.Decide(
                            new GlobalId(epoch, 1), List.of(new BranchRecord(1, "accounts", BranchState.PENDING, ""))));
        }
        admin("mirror_add?name=elsewhere&include=/mirrored&from=127.0.0.1:" + silentSource.getLocalPort());
        LockClient holder = lockClient();
        HeldLock lock =
                holder.acquire(LOCK, LockOptions.EXCLUSIVE.withFence(), null).orElseThrow();
        return new Written(Znodes.describe(zk, "/app", "/synod"), outcomes(cluster), holder, lock);
    }

    private void assertHas(Cluster cluster, Written written) throws Exception {
        ZooKeeper zk = Znodes.connect(cluster.connectString());
        try (LockClient other = lockClient()) {
            assertThat(Znodes.describe(zk, "/app", "/synod")).isEqualTo(written.znodes);
            assertThat(outcomes(cluster)).hasSize(1).isEqualTo(written.outcomes);
            assertThat(admin("mirrors")).contains("elsewhere");
            assertThat(other.isHeld(written.lock.sequencer())).isTrue();
        } finally {
            zk.close();
        }
    }

    private static void restart(Cluster cluster, ServerProcess server) {
        assertThat(server.stop()).isZero();
        server.start();
        cluster.awaitServing();
    }

    private static void awaitLevel(Cluster cluster, int level) {
        for (ServerProcess server : cluster.servers()) {
            await().untilAsserted(() ->
                    assertThat(server.ask("mntr").orElse("")).contains("zk_synod_feature_level\t" + level));
        }
    }

    @Test
    void opensSnapshotAndJournalAfterAKill() throws Exception {
        try (Cluster cluster = startOld(1)) {
            ServerProcess server = cluster.awaitLeader();
            ZooKeeper zk = Znodes.connect(cluster.connectString());
            Written written = write(cluster, zk);
            Backup.take(adminPort, folder.resolve("backup"));
            zk.create("/late", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            server.kill();
            server.install(null);
            cluster.startAndWait();

            assertHas(cluster, written);
            assertThat(Clients.reconnected(zk).exists("/late", false)).isNotNull();
            written.holder.close();
            zk.close();
        }
    }

    @Test
    void upgradesUnderLoadAndGoesBackUntilTheFinish() throws Exception {
        String old = release().classpath();
        try (Cluster cluster = startOld(3)) {
            ZooKeeper zk = Znodes.connect(cluster.connectString());
            Written written = write(cluster, zk);
            try (Load load = Load.start(cluster, 1)) {
                installAll(cluster, load, null);
                // The old release must also read a snapshot that the new one has written.
                Backup.take(adminPort, folder.resolve("backup"));
                installAll(cluster, load, old);
                assertHas(cluster, written);
                installAll(cluster, load, null);
                awaitLevel(cluster, level());

                Path authFile = Files.writeString(folder.resolve("auth"), "digest:super:test");
                Commands.Outcome finish = new Commands(folder, cluster.connectString())
                        .run(
                                "",
                                "upgrade",
                                "finish",
                                "--admin",
                                "127.0.0.1:" + adminPort,
                                "--auth-file",
                                authFile.toString());
                assertThat(finish.code()).as(finish.err()).isZero();
                awaitLevel(cluster, FeatureLevel.SUPPORTED.highest());
                load.awaitAcknowledged(WRITES);
                load.audit();
            }
            for (ServerProcess server : cluster.servers()) {
                assertThat(server.folder().resolve("data/synod-aside")).doesNotExist();
            }
            assertHas(cluster, written);
            written.holder.close();
            Clients.reconnected(zk).close();

            ServerProcess last = cluster.servers().get(2);
            assertThat(last.stop()).isZero();
            last.useClasspath(old);
            last.start();
            if (level() == FeatureLevel.SUPPORTED.highest()) {
                // The finish had no level to raise, so the way back stays open.
                cluster.awaitServing();
            } else {
                last.expectEnd();
                assertThat(last.awaitEnd()).isEqualTo(OTHER_RELEASE);
            }
        }
    }

    /** @param classpath null for the present release */
    private static void installAll(Cluster cluster, Load load, @Nullable String classpath) {
        for (ServerProcess server : cluster.servers()) {
            load.awaitAcknowledged(WRITES);
            if (classpath == null) {
                server.install(null);
            } else {
                server.useClasspath(classpath);
            }
            restart(cluster, server);
        }
    }
}
