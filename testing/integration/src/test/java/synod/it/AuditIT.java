package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.Product;
import synod.testkit.Shape;

/** Compares the audit logs of Synod and Apache ZooKeeper after the same requests: item 59. */
@Tag("full")
class AuditIT {
    private static final Pattern LINE = Pattern.compile("(?m)(session=0x|user=\\S+\toperation=).*result=\\w+$");

    private interface Call {
        void run() throws KeeperException, InterruptedException;
    }

    private static void refused(Call call) throws InterruptedException {
        try {
            call.run();
        } catch (KeeperException expected) {
            return;
        }
        throw new AssertionError("the server accepted the request");
    }

    private static void use(ZooKeeper zk) throws KeeperException, InterruptedException {
        zk.addAuthInfo("digest", "bob:secret".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
        zk.create("/a", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        refused(() -> zk.create("/a", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER));
        zk.create("/a/s", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
        zk.setData("/a", new byte[1], 0);
        refused(() -> zk.setData("/a", new byte[1], 0));
        zk.setACL("/a", Ids.OPEN_ACL_UNSAFE, -1);
        refused(() -> zk.delete("/missing", -1));
        zk.multi(List.of(
                Op.check("/a", -1),
                Op.create("/b", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                Op.setData("/b", new byte[1], -1),
                Op.delete("/b", -1)));
        refused(() -> zk.multi(List.of(Op.delete("/a", -1), Op.delete("/missing", -1))));
        zk.exists("/a", false);
    }

    private static List<String> lines(Product product) throws Exception {
        try (Cluster cluster = Cluster.start(
                new Shape(product, 1), 500, List.of("audit.enable=true"), List.of("-Dzookeeper.audit.enable=true"))) {
            ZooKeeper zk = Clients.connect(cluster.connectString());
            use(zk);
            zk.close();
            Path log = cluster.servers().get(0).folder().resolve("server.log");
            await("the end of the session is logged")
                    .until(() -> Files.readString(log).contains("OnSessionCloseOrExpire"));
            Matcher matcher = LINE.matcher(Files.readString(log));
            return matcher.results()
                    // ZooKeeper lists the identities of a client in any order.
                    .map(found -> found.group()
                            .replaceFirst("session=0x\\w+", "session=ID")
                            .replace("user=bob,127.0.0.1", "user=127.0.0.1,bob"))
                    .toList();
        }
    }

    @Test
    void linesEqualThoseOfZooKeeper() throws Exception {
        List<String> expected = lines(Product.APACHE);
        assertThat(expected).hasSizeGreaterThan(10);
        assertThat(lines(Product.SYNOD)).containsExactlyElementsOf(expected);
    }
}
