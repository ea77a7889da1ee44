package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Backup;
import synod.it.cluster.Clients;
import synod.it.zab.TreeCopy;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Kills real servers of a source and of its mirror under load, and then loses the source: items 6, 12, 19, 44 and 46. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class MirrorKillsIT {
    private static final int KILLS = Integer.getInteger("synod.it.mirrorKills", 20);

    private final Map<ServerProcess, Integer> ports = new LinkedHashMap<>();

    private Cluster start() throws IOException {
        Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of());
        for (ServerProcess server : cluster.servers()) {
            int port = Ports.free();
            ports.put(server, port);
            Backup.settings(port).forEach(server::configure);
            Files.writeString(
                    Files.createDirectories(server.folder().resolve("data/mirror-logins"))
                            .resolve("main"),
                    "digest:super:test");
        }
        return cluster.startAndWait();
    }

    private String command(ServerProcess server, String query) throws IOException, InterruptedException {
        return Http.at(Objects.requireNonNull(ports.get(server)))
                .as(Backup.SUPER_USER)
                .get("/commands/" + query)
                .body();
    }

    private String awaitStatus(ServerProcess server, String... parts) {
        return await().ignoreExceptions()
                .until(
                        () -> command(server, "mirrors"),
                        status -> Stream.of(parts).allMatch(status::contains));
    }

    /** Writes until it is told to stop. Each multi raises a version and uses a sequence number, so none can be lost or repeated unseen. */
    private static void load(ZooKeeper client, AtomicBoolean isDone, AtomicLong answered) throws InterruptedException {
        ArrayDeque<String> created = new ArrayDeque<>();
        while (!isDone.get()) {
            List<Op> parts = new ArrayList<>(List.of(
                    Op.create("/queue/", new byte[100], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL),
                    Op.setData("/queue", null, -1)));
            if (created.size() > 100) {
                parts.add(Op.delete(created.removeFirst(), -1));
            }
            try {
                created.addLast(((OpResult.CreateResult) client.multi(parts).get(0)).getPath());
                answered.incrementAndGet();
            } catch (KeeperException e) {
                assertThat(e.code()).isEqualTo(KeeperException.Code.CONNECTIONLOSS);
            }
        }
    }

    @Test
    void nothingIsAppliedTwiceOrMissed() throws Exception {
        try (Cluster source = start();
                Cluster mirror = start()) {
            ZooKeeper client = Clients.connect(source.connectString(), 40_000, event -> {});
            client.create("/queue", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.create("/owner", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            String from = source.servers().stream()
                    .map(server -> "127.0.0.1:" + ports.get(server))
                    .collect(Collectors.joining("%0A"));
            ServerProcess asked = mirror.servers().get(0);
            assertThat(command(asked, "mirror_add?name=main&from=" + from)).contains("\"error\" : null");
            awaitStatus(asked, "caught-up");
            long copies = copies(mirror);

            killUnderLoad(client, List.of(source, mirror));
            for (ServerProcess server : mirror.servers()) {
                awaitStatus(server, "\"lagMillis\" : 0", "\"lastApplyError\" : null");
            }
            TreeCopy.assertEqual(List.copyOf(ports.keySet()));
            assertThat(copies(mirror))
                    .as("the mirror has followed the log, and not copied the tree again")
                    .isEqualTo(copies);
            promote(client, source, mirror);
        }
    }

    private static long copies(Cluster mirror) {
        return mirror.servers().stream()
                .mapToLong(server -> server.countInLog("does not have the changes after"))
                .sum();
    }

    private void killUnderLoad(ZooKeeper client, List<Cluster> sides) throws Exception {
        AtomicBoolean isDone = new AtomicBoolean();
        AtomicLong answered = new AtomicLong();
        FutureTask<Void> load = new FutureTask<>(() -> {
            load(client, isDone, answered);
            return null;
        });
        new Thread(load).start();
        try {
            for (int kill = 0; kill < KILLS; kill++) {
                long before = answered.get();
                await().until(() -> answered.get() > before + 20 || load.isDone());
                Cluster side = sides.get(kill % 2);
                ServerProcess victim = kill % 6 < 4 ? side.awaitLeader() : side.awaitFollower();
                victim.kill();
                victim.start();
                side.awaitServing();
            }
        } finally {
            isDone.set(true);
        }
        load.get();
    }

    /** The client moves to the promoted mirror with its session. */
    private void promote(ZooKeeper client, Cluster source, Cluster mirror) throws Exception {
        int creates = client.exists("/queue", false).getVersion();
        long session = client.getSessionId();
        source.servers().forEach(ServerProcess::kill);
        ServerProcess asked = mirror.servers().get(0);
        Matcher received =
                Pattern.compile("\"received\" : \"([^\"]+)").matcher(awaitStatus(asked, "\"atLeast\" : true"));
        assertThat(received.find()).isTrue();
        assertThat(command(asked, "mirror_promote?name=main&step=drain&position=" + received.group(1)))
                .contains("\"error\" : null");
        awaitStatus(asked, "\"phase\" : \"promoted\"");
        client.updateServerList(mirror.connectString());
        await().ignoreExceptions().until(() -> client.exists("/owner", false).getEphemeralOwner() == session);
        Stat stat = new Stat();
        assertThat(client.create("/queue/", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL, stat))
                .isEqualTo(String.format("/queue/%010d", creates));
        assertThat(stat.getCzxid() >>> 32).isGreaterThan(1 << 16);
        client.close();
    }
}
