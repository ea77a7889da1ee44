package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import synod.it.cluster.Clients;
import synod.testkit.ServerProcess;

/**
 * A znode that only the history still has.
 *
 * @param zxid a zxid at which it existed
 */
record Deletion(String path, long zxid) {
    /** Creates and deletes a znode. */
    static Deletion of(ServerProcess server, String path) throws Exception {
        ZooKeeper zk = Clients.connect(server.address());
        Stat created = new Stat();
        zk.create(path, value(), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, created);
        zk.delete(path, -1);
        zk.close();
        return new Deletion(path, created.getCzxid());
    }

    /** Returns a value that can be compressed, and is then still longer than the buffers of the history. */
    private static byte[] value() {
        byte[] noise = new byte[600_000];
        new Random(1).nextBytes(noise);
        return Arrays.copyOf(noise, 1_000_000);
    }

    void assertListedBy(Installation site, ServerProcess server) throws Exception {
        assertThat(site.admin(server).get("/api/v1/history" + path).body())
                .containsPattern("(?s)\"delete\".*\"create\".*\"127.0.0.1\"");
    }

    void assertRestoredBy(Installation site, ServerProcess server) throws Exception {
        String answer = site.admin(server)
                .send("POST", "/api/v1/restore" + path + "?at=0x" + Long.toHexString(zxid))
                .body();
        ZooKeeper zk = Clients.connect(server.address());
        assertThat(zk.exists(path, false)).as(answer).isNotNull();
        assertThat(zk.getData(path, false, null)).isEqualTo(value());
        zk.close();
    }
}
