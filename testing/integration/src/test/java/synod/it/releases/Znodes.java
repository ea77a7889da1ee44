package synod.it.releases;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import synod.it.cluster.Clients;

/** Writes znodes of every kind, and describes them for a comparison. */
final class Znodes {
    static final String TIMES_TO_LIVE = "-Dzookeeper.extendedTypesEnabled=true";

    private static final int SESSION_MILLIS = 120_000;
    private static final long TTL_MILLIS = 3_600_000;

    private Znodes() {}

    static ZooKeeper connect(String connectString) {
        ZooKeeper zk = Clients.connect(connectString, SESSION_MILLIS, event -> {});
        zk.addAuthInfo("digest", "ann:test".getBytes(StandardCharsets.UTF_8));
        return zk;
    }

    /** Creates a subtree directly below the root, with a quota. */
    static void write(ZooKeeper zk, String root) throws KeeperException, InterruptedException {
        byte[] data = root.getBytes(StandardCharsets.UTF_8);
        String quota = "/zookeeper/quota" + root;
        for (String path : List.of(root, quota, quota + "/zookeeper_limits", quota + "/zookeeper_stats")) {
            zk.create(
                    path,
                    "count=100,bytes=-1".getBytes(StandardCharsets.UTF_8),
                    Ids.OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT);
        }
        for (CreateMode mode : CreateMode.values()) {
            zk.create(root + "/" + mode, data, Ids.OPEN_ACL_UNSAFE, mode, new Stat(), mode.isTTL() ? TTL_MILLIS : -1);
        }
        zk.multi(List.of(
                Op.create(root + "/private", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT),
                Op.setData(root, new byte[100_000], 0),
                Op.delete(root + "/" + CreateMode.PERSISTENT, 0)));
        zk.setACL(root + "/" + CreateMode.EPHEMERAL, Ids.READ_ACL_UNSAFE, 0);
    }

    /** Returns the data, the stat and the access list of each znode in these subtrees. */
    static Map<String, String> describe(ZooKeeper zk, String... roots) throws KeeperException, InterruptedException {
        Map<String, String> znodes = new TreeMap<>();
        for (String root : roots) {
            zk.sync(root);
            describe(zk, root, znodes);
        }
        return znodes;
    }

    private static void describe(ZooKeeper zk, String path, Map<String, String> znodes)
            throws KeeperException, InterruptedException {
        Stat stat = new Stat();
        byte[] data = zk.getData(path, false, stat);
        znodes.put(path, Arrays.hashCode(data) + " " + stat + zk.getACL(path, new Stat()));
        for (String child : zk.getChildren(path, false)) {
            describe(zk, path + "/" + child, znodes);
        }
    }
}
