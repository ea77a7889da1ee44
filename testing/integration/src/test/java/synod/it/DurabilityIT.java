package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Clients;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Kills all servers while {@code synod.durability=replicas} answers writes ahead of slow disks. */
@SuppressWarnings("try") // The library's close may be interrupted.
@Tag("full")
@ExtendWith(ClusterLogs.class)
public class DurabilityIT {
    private static final String PATH = "/counter";
    private static final int WRITES = 20;
    private static final Pattern FSYNCS = Pattern.compile("zk_cnt_fsynctime\t(\\d+)");
    private static final Pattern WARNING =
            Pattern.compile("(?m)^(all voters had stopped .* zxid 0x)\\w+ of \\S+( .*)$");

    @Test
    void killOfAllLosesNothingAndOnlyANewBootWarns() throws Exception {
        Matcher documented = WARNING.matcher(Files.readString(Path.of("../../docs/reference/durability.md")));
        assertThat(documented.find()).isTrue();
        try (Cluster cluster =
                Cluster.start(new Shape(Product.FAULTY, 3), 1_000, List.of("synod.durability=replicas"))) {
            try (ZooKeeper client = Clients.connect(cluster.connectString())) {
                client.create(PATH, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            restartAndExpect(cluster, writeAheadOfDisksAndKill(cluster));
            for (ServerProcess server : cluster.servers()) {
                assertThat(server.countInLog("may be missing")).isZero();
            }

            Stat last = writeAheadOfDisksAndKill(cluster);
            for (ServerProcess server : cluster.servers()) {
                imitateNewBoot(server);
            }
            restartAndExpect(cluster, last);
            for (ServerProcess server : cluster.servers()) {
                assertThat(server.countInLog(documented.group(1) + Long.toHexString(last.getMzxid()) + " of "))
                        .isOne();
                assertThat(server.countInLog(documented.group(2))).isOne();
            }
        }
    }

    /** Returns the last answer. Writes that waited for the disks would each need an fsync on two servers. */
    public static Stat writeAheadOfDisksAndKill(Cluster cluster) throws Exception {
        try (ZooKeeper client = Clients.connect(cluster.connectString())) {
            cluster.servers().forEach(server -> server.inject("slow 200"));
            Await.await("writes are answered without an fsync").until(() -> {
                long before = fsyncs(cluster);
                write(client);
                return fsyncs(cluster) - before < WRITES;
            });
            // The last writes then stay in the page cache. If a pause has ended the early votes, they still get their
            // answers.
            cluster.servers().forEach(server -> server.inject("slow 800"));
            Stat last = write(client);
            // A server that sees another one end would sync its journal, and then have no doubt.
            // So would one that runs for another second, which is why one command stops all.
            List<String> stop = new ArrayList<>(List.of("kill", "-STOP"));
            cluster.servers().forEach(server -> stop.add(Long.toString(server.pid())));
            assertThat(new ProcessBuilder(stop).start().waitFor()).isZero();
            cluster.servers().forEach(ServerProcess::kill);
            return last;
        }
    }

    private static Stat write(ZooKeeper client) throws Exception {
        for (int i = 1; i < WRITES; i++) {
            client.setData(PATH, new byte[100], -1);
        }
        return client.setData(PATH, new byte[100], -1);
    }

    private static long fsyncs(Cluster cluster) {
        long sum = 0;
        for (ServerProcess server : cluster.servers()) {
            Matcher count = FSYNCS.matcher(server.ask("mntr").orElseThrow());
            assertThat(count.find()).isTrue();
            sum += Long.parseLong(count.group(1));
        }
        return sum;
    }

    /** A failed disk counts as a new boot. The kernel keeps the writes, so none is really lost. */
    public static void imitateNewBoot(ServerProcess server) throws IOException {
        Files.writeString(server.folder().resolve("data/synod/disk-failure"), "failed");
    }

    private static void restartAndExpect(Cluster cluster, Stat last) throws Exception {
        cluster.startAll();
        cluster.awaitServing();
        for (ServerProcess server : cluster.servers()) {
            try (ZooKeeper client = Clients.connect(server.address())) {
                client.sync(PATH);
                assertThat(client.exists(PATH, false))
                        .as("server %d", server.id())
                        .isEqualTo(last);
            }
        }
    }
}
