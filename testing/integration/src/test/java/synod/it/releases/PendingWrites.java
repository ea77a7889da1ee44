package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import synod.testkit.ServerProcess;

/** A client that keeps writes in flight until its connection ends. */
final class PendingWrites {
    private static final String PARENT = "/load";
    private static final int IN_FLIGHT = 4;
    private static final int AT_LEAST = 200;

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final ZooKeeper writer;

    /** Returns once some writes are acknowledged. */
    PendingWrites(ServerProcess server) throws KeeperException, InterruptedException {
        writer = Znodes.connect(server.address());
        writer.create(PARENT, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        for (int i = 0; i < IN_FLIGHT; i++) {
            writeNext();
        }
        await().until(() -> acknowledged.size() >= AT_LEAST);
    }

    private void writeNext() {
        writer.create(
                PARENT + "/n",
                new byte[10],
                Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT_SEQUENTIAL,
                (code, path, context, name) -> {
                    if (code == KeeperException.Code.OK.intValue()) {
                        acknowledged.add(name.substring(PARENT.length() + 1));
                        writeNext();
                    }
                },
                null);
    }

    void stop() throws InterruptedException {
        writer.close();
    }

    void assertKeptBy(ServerProcess server) throws KeeperException, InterruptedException {
        Set<String> lost = new HashSet<>(acknowledged);
        ZooKeeper zk = Znodes.connect(server.address());
        zk.getChildren(PARENT, false).forEach(lost::remove);
        zk.close();
        assertThat(lost).as("writes that server %d has lost", server.id()).isEmpty();
    }
}
