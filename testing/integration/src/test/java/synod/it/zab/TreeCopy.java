package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import synod.it.cluster.Clients;
import synod.testkit.ServerProcess;

/** All znodes of one server, as its clients see them. */
public final class TreeCopy {
    private TreeCopy() {}

    /** Returns the data, the Stat and the access list of each znode outside {@code /zookeeper}, by path. */
    public static SortedMap<String, String> of(ServerProcess server) throws KeeperException, InterruptedException {
        SortedMap<String, String> znodes = new TreeMap<>();
        ZooKeeper client = Clients.connect(server.address());
        try {
            CountDownLatch synced = new CountDownLatch(1);
            client.sync("/", (code, path, context) -> synced.countDown(), null);
            synced.await();
            read(client, "/", znodes);
        } finally {
            client.close();
        }
        return znodes;
    }

    /** Checks that the servers have the same znodes, and that none has seen a packet against the rules of ZAB. */
    public static void assertEqual(List<ServerProcess> servers) throws KeeperException, InterruptedException {
        SortedMap<String, String> first = of(servers.get(0));
        for (ServerProcess server : servers) {
            assertThat(of(server)).as("server " + server.id()).isEqualTo(first);
            assertThat(server.countInLog("it violated rule")).isZero();
        }
    }

    private static void read(ZooKeeper client, String path, SortedMap<String, String> znodes)
            throws KeeperException, InterruptedException {
        Stat stat = new Stat();
        byte[] data = client.getData(path, false, stat);
        String shown = data == null ? "null" : HexFormat.of().formatHex(data);
        znodes.put(path, shown + " " + stat.toString().strip() + " " + client.getACL(path, new Stat()));
        List<String> children = client.getChildren(path, false);
        for (String child : children) {
            String below = path.equals("/") ? "/" + child : path + "/" + child;
            if (!below.equals("/zookeeper")) {
                read(client, below, znodes);
            }
        }
    }
}
