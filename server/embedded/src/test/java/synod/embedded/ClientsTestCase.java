package synod.embedded;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import synod.testkit.Await;
import synod.testkit.FourLetters;

/** Base of tests with Apache's client. */
@Timeout(300)
abstract class ClientsTestCase {
    private final List<ZooKeeper> clients = new ArrayList<>();

    /** The servers are gone by now, and an ordinary close would wait for the next attempt to connect. */
    @AfterEach
    void endClients() {
        clients.forEach(client -> client.getTestable().injectSessionExpiration());
    }

    ZooKeeper connect(String servers) throws IOException {
        ZooKeeper client = new ZooKeeper(servers, 120_000, event -> {});
        clients.add(client);
        until(() -> client.getState().isConnected());
        return client;
    }

    static void until(Callable<Boolean> condition) {
        Await.until(condition);
    }

    static String create(ZooKeeper client, String path) throws KeeperException, InterruptedException {
        return client.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    static void createEphemeral(ZooKeeper client, String path) throws KeeperException, InterruptedException {
        client.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    }

    /** Waits until the client is connected, and sees the znode. */
    static void awaitZnode(ZooKeeper client, String path) {
        until(() -> {
            try {
                return client.exists(path, false) != null;
            } catch (KeeperException.ConnectionLossException e) {
                return false;
            }
        });
    }

    static String fourLetters(String server, String word) throws IOException {
        return FourLetters.ask(Integer.parseInt(server.substring(server.indexOf(':') + 1)), word);
    }
}
