package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.feature.migration.SeedCommand;
import synod.it.cluster.Backup;
import synod.it.cluster.Clients;
import synod.kernel.FeatureLevel;
import synod.testkit.Cluster;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Runs the same upgrades from the release of feature level 3, and opens its history and its backup. */
@Tag("full")
class LevelThreeIT extends LevelOneIT {
    private static final Shape STANDALONE = new Shape(Product.SYNOD, 1);

    private final int port = Ports.free();

    @Override
    Release release() {
        return Release.LEVEL_THREE;
    }

    @Override
    int level() {
        return FeatureLevel.THIRD;
    }

    @Test
    void eachReleaseUndoesADeleteOfTheOther() throws Exception {
        try (Cluster cluster = Cluster.prepare(STANDALONE, Backup.settings(port))) {
            ServerProcess server = cluster.servers().get(0);
            server.useClasspath(release().classpath());
            String before = createAndDelete(cluster.startAndWait(), "/old");
            server.kill();

            server.install(null);
            assertRestores(cluster.startAndWait(), "/old", before);
            before = createAndDelete(cluster, "/new");
            server.kill();

            server.useClasspath(release().classpath());
            assertRestores(cluster.startAndWait(), "/new", before);
        }
    }

    /** Returns a value that can be compressed, and is then still longer than the buffers of the history. */
    private static byte[] value() {
        byte[] noise = new byte[600_000];
        new Random(1).nextBytes(noise);
        return Arrays.copyOf(noise, 1_000_000);
    }

    /** Returns a zxid at which the znode existed. */
    private String createAndDelete(Cluster cluster, String path) throws Exception {
        ZooKeeper zk = Clients.connect(cluster.connectString());
        Stat created = new Stat();
        zk.create(path, value(), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, created);
        zk.delete(path, -1);
        zk.close();
        // Without this snapshot, the next start would record the changes again from the journal.
        Backup.take(port, folder.resolve(path.substring(1)));
        return "0x" + Long.toHexString(created.getCzxid());
    }

    private void assertRestores(Cluster cluster, String path, String zxid) throws Exception {
        Http.at(port).as(Backup.SUPER_USER).send("POST", "/api/v1/restore" + path + "?at=" + zxid);
        ZooKeeper zk = Clients.connect(cluster.connectString());
        assertThat(zk.getData(path, false, null)).isEqualTo(value());
        zk.close();
    }

    @Test
    void backupOfTheReleaseSeedsAServer() throws Exception {
        Path backup = folder.resolve("backup");
        Map<String, String> written;
        try (Cluster old = Cluster.prepare(STANDALONE, Backup.settings(port))) {
            old.servers().get(0).useClasspath(release().classpath());
            old.servers().get(0).addJavaOptions(List.of(Znodes.TIMES_TO_LIVE));
            ZooKeeper zk = Znodes.connect(old.startAndWait().connectString());
            Znodes.write(zk, "/app");
            written = Znodes.describe(zk, "/app");
            Backup.take(port, backup);
            zk.close();
        }
        try (Cluster seeded = Cluster.prepare(STANDALONE, List.of())) {
            ServerProcess server = seeded.servers().get(0);
            server.addJavaOptions(List.of(Znodes.TIMES_TO_LIVE));
            Path data = server.folder().resolve("data");
            SeedCommand.seed(backup, data, data);
            ZooKeeper zk = Znodes.connect(seeded.startAndWait().connectString());
            assertThat(Znodes.describe(zk, "/app")).isEqualTo(written);
            zk.close();
        }
    }
}
