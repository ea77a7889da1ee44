package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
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

/** Synod and Apache ZooKeeper start on each other's folders. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
@ExtendWith(ClusterLogs.class)
class ReplacedFolderIT {
    /** Only the leader and the replaced voter have a write. The leader never returns, and the write must survive. */
    @Test
    void replacedVoterKeepsItsWholeLog() throws Exception {
        Cluster cluster = Cluster.start(
                new Shape(Product.APACHE, 3), 500, List.of("snapCount=20", "snapshot.compression.method=gz"));
        MigrationSteps steps = new MigrationSteps(cluster);
        ServerProcess writer = cluster.servers().get(0);
        ServerProcess replaced = cluster.servers().get(1);
        ServerProcess behind = cluster.servers().get(2);

        writeWithout(behind, cluster, "/apache");
        writer.kill();
        replaced.kill();
        tearLog(replaced);
        steps.toSynod(replaced);
        behind.start();
        cluster.awaitServing();
        assertThat(TreeCopy.of(behind)).containsKey("/apache49");
        assertThat(steps.ask(replaced, "migration_switch?to=paxos")).contains("server 1 is not in sync");
        assertThat(MigrationSteps.export(replaced).err()).contains("is in use");
        assertThat(steps.ask(replaced, "members")).contains("this ensemble uses ZAB");

        writer.start();
        cluster.awaitServing();
        assertThat(steps.ask(replaced, "migration_switch?to=paxos")).contains("server 1 runs Apache ZooKeeper");
        writeWithout(behind, cluster, "/synod");
        writer.kill();
        replaced.kill();
        MigrationSteps.startApache(replaced);
        replaced.expectEnd();
        assertThat(replaced.awaitEnd()).as("Apache ZooKeeper on the old folder").isNotZero();
        assertThat(replaced.countInLog("Replaced by Synod")).isPositive();
        steps.toApache(replaced);
        behind.start();
        cluster.awaitServing();
        assertThat(TreeCopy.of(behind)).containsKeys("/apache49", "/synod49");

        // A second takeover uses the files of Apache ZooKeeper, and not its own earlier ones.
        writeWithout(writer, cluster, "/again");
        behind.kill();
        steps.toSynod(replaced);
        writer.start();
        cluster.awaitServing();
        assertThat(TreeCopy.of(writer)).containsKey("/again49");

        replaced.kill();
        Files.writeString(replaced.folder().resolve("data/version-2/currentEpoch"), "1");
        replaced.start();
        replaced.expectEnd();
        assertThat(replaced.awaitEnd())
                .as("old files of Apache ZooKeeper beside newer data")
                .isEqualTo(6);
        assertThat(replaced.countInLog("has data too")).isOne();
    }

    private static void writeWithout(ServerProcess absent, Cluster cluster, String prefix) throws Exception {
        absent.kill();
        cluster.awaitServing();
        try (ZooKeeper client = Clients.connect(cluster.awaitLeader().address())) {
            for (int i = 0; i < 50; i++) {
                client.create(prefix + i, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
        }
    }

    /** Writes the first half of a record into the padding of the newest log. */
    private static void tearLog(ServerProcess server) throws IOException {
        try (Stream<Path> files = Files.list(server.folder().resolve("data/version-2"));
                RandomAccessFile log = new RandomAccessFile(
                        files.filter(file -> file.toString().contains("/log."))
                                .max(Path::compareTo)
                                .orElseThrow()
                                .toFile(),
                        "rw")) {
            log.seek(16);
            while (log.readLong() != 0) {
                log.skipBytes(log.readInt() + 1);
            }
            log.writeInt(100);
            log.writeLong(-1);
        }
    }
}
