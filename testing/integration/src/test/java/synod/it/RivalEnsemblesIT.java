package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.it.cluster.Clients;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Servers that have run as ensembles of their own get the same server lines. At most one of these ensembles may go on. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
class RivalEnsemblesIT {
    private static final String STOPPED = "state foreign: ";
    private static final String GAVE_WAY = "quarantined the data of this server in";

    private static Cluster three(String... settings) {
        return Cluster.prepare(new Shape(Product.SYNOD, 3), List.of(settings));
    }

    private static void lines(ServerProcess server, List<String> members) throws IOException {
        Path file = server.folder().resolve("zoo.cfg");
        List<String> lines = new ArrayList<>(Files.readAllLines(file));
        lines.removeIf(line -> line.startsWith("server.") || line.startsWith("dynamicConfigFile"));
        lines.addAll(members);
        Files.write(file, lines);
    }

    private static void awaitServing(ServerProcess server) {
        Await.text(() -> server.ask("srvr").orElse(""), "Mode: ");
    }

    private static void awaitLine(ServerProcess server, String text) {
        Await.until(() -> server.countInLog(text) > 0);
    }

    private static void create(ServerProcess server, String path) throws Exception {
        try (ZooKeeper zk = Clients.connect(server.address())) {
            zk.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    /** Runs each server alone, and then gives it all lines. Each writer creates a znode, and the others only have a reader. */
    private static void runAlone(Cluster cluster, boolean haveOwnLines, Integer... writers) throws Exception {
        for (ServerProcess server : cluster.servers()) {
            lines(server, haveOwnLines ? cluster.serverLines(server.id()) : List.of());
            server.start();
        }
        for (ServerProcess server : cluster.servers()) {
            awaitServing(server);
            if (List.of(writers).contains(server.id())) {
                create(server, "/of" + server.id());
            } else {
                Clients.connect(server.address()).close();
            }
            server.stop();
            lines(server, cluster.serverLines(1, 2, 3));
        }
    }

    private static void assertOneEnsemble(Cluster cluster, String... children) throws Exception {
        cluster.servers().forEach(RivalEnsemblesIT::awaitServing);
        Await.until(() -> cluster.servers().stream()
                        .filter(server -> server.mode().equals("follower"))
                        .count()
                == 2);
        create(cluster.servers().get(0), "/lock");
        for (ServerProcess server : cluster.servers()) {
            try (ZooKeeper zk = Clients.connect(server.address())) {
                zk.sync("/");
                assertThat(zk.getChildren("/", false)).contains("lock").containsAll(List.of(children));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unwrittenEnsemblesOfOneBecomeOneOfThree(boolean hasReconfig) throws Exception {
        try (Cluster cluster = three("standaloneEnabled=false", "reconfigEnabled=" + hasReconfig)) {
            runAlone(cluster, true);
            cluster.startAll();
            assertOneEnsemble(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOnlyServerWithDataKeepsIt(boolean haveOwnLines) throws Exception {
        try (Cluster cluster = three("standaloneEnabled=" + !haveOwnLines)) {
            runAlone(cluster, haveOwnLines, 2);
            cluster.startAll();
            assertOneEnsemble(cluster, "of2");
            assertThat(cluster.servers().get(1).countInLog(GAVE_WAY)).isZero();
        }
    }

    @Test
    void serversWithDataStopUntilOneIsChosen() throws Exception {
        try (Cluster cluster = three("standaloneEnabled=false")) {
            runAlone(cluster, true, 1, 3);
            ServerProcess chosen = cluster.servers().get(0);
            ServerProcess other = cluster.servers().get(2);
            int adminPort = Ports.free();
            chosen.configure("admin.enableServer=true\nadmin.serverAddress=127.0.0.1\nadmin.serverPort=" + adminPort);
            chosen.start();
            awaitServing(chosen);
            cluster.servers().get(1).start();
            other.start();
            for (ServerProcess server : List.of(chosen, other)) {
                awaitLine(server, STOPPED);
                assertThat(server.ask("srvr").orElseThrow()).doesNotContain("Mode: ");
                assertThat(server.countInLog(GAVE_WAY)).isZero();
            }
            assertThat(other.countInLog("ready: serving clients"))
                    .as("only the first run has served")
                    .isOne();
            Await.text(() -> Http.at(adminPort).get("/health/ready").body(), "other-ensemble");
            assertThat(Http.at(adminPort).get("/doctor").body()).contains("other-ensemble", "server 3");
            other.stop();
            other.wipe();
            other.start();
            assertOneEnsemble(cluster, "of1");
        }
    }

    @Test
    void aServerThatHasStoppedGrantsNoLockAndStatusNamesTheReason(@TempDir Path folder) throws Exception {
        try (Cluster cluster = three("standaloneEnabled=false")) {
            runAlone(cluster, true, 1, 3);
            ServerProcess first = cluster.servers().get(0);
            ServerProcess other = cluster.servers().get(2);
            int lockPort = Ports.free();
            first.configure("synod.locks.port=" + lockPort);
            // Only the leader grants locks, and this server may lead once it has joined.
            other.configure("synod.locks.port=" + Ports.free());
            first.start();
            awaitServing(first);
            try (LockClient client = LockClient.connect(LockClientSettings.of("127.0.0.1:" + lockPort))) {
                assertThat(client.tryAcquire("before", Cluster.MAX_WAIT)).isPresent();
                other.start();
                awaitLine(first, STOPPED);
                assertThat(client.tryAcquire("job", Duration.ofSeconds(1))).isEmpty();
                assertThat(new Commands(folder, first.address())
                                .run("", "status")
                                .out())
                        .contains("not serving clients: split brain, its member list has voters of another ensemble");
                other.stop();
                other.wipe();
                other.start();
                awaitServing(first);
            }
            try (LockClient client = LockClient.connect(LockClientSettings.of("127.0.0.1:" + lockPort))) {
                assertThat(client.tryAcquire("after", Cluster.MAX_WAIT)).isPresent();
            }
        }
    }

    @Test
    void theStrayLinesOfAnotherEnsembleStopOnlyThatOne() throws Exception {
        try (Cluster cluster = three("standaloneEnabled=false")) {
            runAlone(cluster, true, 1, 2);
            ServerProcess production = cluster.servers().get(0);
            ServerProcess stray = cluster.servers().get(1);
            lines(production, cluster.serverLines(1));
            production.start();
            stray.start();
            awaitLine(stray, STOPPED);
            // The second line comes ten seconds after the first.
            Await.until(() -> production.countInLog("belongs to another ensemble") > 1);
            create(production, "/still");
        }
    }

    @Test
    void anUnwrittenFoundingGivesWayToTheVoterThatWasOutOfReach() throws Exception {
        try (Cluster cluster = three("synod.members.policy=zookeeper")) {
            ServerProcess first = cluster.servers().get(0);
            lines(first, List.of());
            cluster.startAll();
            cluster.servers().forEach(RivalEnsemblesIT::awaitServing);
            create(first, "/of1");
            first.stop();
            lines(first, cluster.serverLines(1, 2, 3));
            first.start();
            cluster.servers().subList(1, 3).forEach(server -> awaitLine(server, GAVE_WAY));
            assertOneEnsemble(cluster, "of1");
        }
    }
}
