package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.it.cluster.Backup;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.Shape;

/** Brings back one subtree from a backup or from text into a running ensemble: items 66 and 91. */
@Tag("full")
class RestoreIT {
    @TempDir
    Path scratch;

    @Test
    void previewEqualsTheChangesAndTheRestStays() throws Exception {
        int port = Ports.free();
        try (Cluster cluster = Cluster.start(new Shape(Product.SYNOD, 1), 2_000, Backup.settings(port))) {
            ZooKeeper zk = Clients.connect(cluster.connectString());
            for (String path : List.of("/app", "/app/gone", "/app/gone/child", "/app/set", "/other")) {
                zk.create(
                        path,
                        path.getBytes(java.nio.charset.StandardCharsets.UTF_8),
                        Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT);
            }
            String backup = Backup.take(port, scratch.resolve("backup")).toString();
            zk.delete("/app/gone/child", -1);
            zk.delete("/app/gone", -1);
            zk.setData("/app/set", null, -1);
            zk.setData("/other", null, -1);
            zk.create("/app/late", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            zk.create("/app/live", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);

            Commands commands = new Commands(scratch, cluster.connectString());
            Commands.Outcome preview = commands.run("", "restore", "/app", "--from", backup);
            assertThat(preview.out())
                    .isEqualTo("delete /app/late\ncreate /app/gone\ncreate /app/gone/child\nset /app/set\n");
            assertThat(zk.exists("/app/gone", false)).isNull();
            Commands.Outcome applied = commands.run("", "restore", "/app", "--from", backup, "--apply");
            assertThat(applied.code()).as(applied.err()).isZero();
            assertThat(applied.out()).isEqualTo(preview.out());
            assertThat(zk.getChildren("/app", false)).containsExactlyInAnyOrder("gone", "set", "live");
            assertThat(zk.getData("/app/set", false, null))
                    .isEqualTo("/app/set".getBytes(java.nio.charset.StandardCharsets.UTF_8));
            assertThat(zk.getData("/other", false, null)).isNull();
            assertThat(commands.run("", "restore", "/app", "--from", backup).out())
                    .isEqualTo("/app is as in the backup\n");
            exportAndImport(zk, commands);
            zk.close();
        }
    }

    private void exportAndImport(ZooKeeper zk, Commands commands) throws Exception {
        zk.create("/app/binary", new byte[] {0, -1, 10}, Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
        zk.create("/app/gone-empty", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        zk.create("/app/null", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        zk.setData("/app/set", "gr\u00fcn\r\n\"two\"\n".getBytes(StandardCharsets.UTF_8), -1);
        String text = commands.run("", "export", "/app").out();
        assertThat(text).hasLineCount(7).doesNotContain("/app/live");
        String file = Files.writeString(scratch.resolve("app.json"), text).toString();
        ZKUtil.deleteRecursive(zk, "/app");

        assertThat(commands.run("", "import", file).out())
                .startsWith("create /app\n")
                .hasLineCount(7);
        assertThat(zk.exists("/app", false)).isNull();
        assertThat(commands.run("", "import", file, "--apply").code()).isZero();
        assertThat(zk.getData("/app/binary", false, null)).containsExactly(0, -1, 10);
        assertThat(zk.getACL("/app/binary", null)).isEqualTo(Ids.READ_ACL_UNSAFE);
        assertThat(zk.getData("/app/null", false, null)).isNull();
        zk.create("/app/more", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        assertThat(commands.run("", "import", file, "--apply").out()).isEqualTo("nothing to change in /app\n");
        assertThat(commands.run("", "import", file, "--delete", "--apply").out())
                .isEqualTo("delete /app/more\n");
        assertThat(commands.run("", "export", "/app").out()).isEqualTo(text);

        List<ACL> hidden = new ArrayList<>(Ids.READ_ACL_UNSAFE);
        hidden.add(new ACL(Perms.ALL, new Id("digest", "bob:hash")));
        zk.setACL("/app/set", hidden, -1);
        assertThat(commands.run("", "export", "/app").err()).contains("/app/set needs the permission admin");
    }
}
