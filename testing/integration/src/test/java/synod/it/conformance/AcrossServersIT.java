package synod.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import synod.it.Events;
import synod.it.cluster.Clients;
import synod.it.conformance.MultiBody.Part;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Tests of multis and watches in an ensemble: items 115 and 156. */
@Tag("full")
@ParameterizedClass
@MethodSource("synod.it.conformance.ConformanceTestCase#ensembles")
class AcrossServersIT extends ConformanceTestCase {
    AcrossServersIT(Shape shape) {
        super(shape);
    }

    @Test
    void item115MultiOnAFollowerHasTheSameResult() throws IOException {
        for (ServerProcess server : List.of(cluster.awaitFollower(), cluster.awaitLeader())) {
            String base = root + "/at" + server.id();
            try (RawSession session = RawSession.open(server, RawSession.TIMEOUT_MILLIS)) {
                session.addWatch(base, AddWatchMode.PERSISTENT_RECURSIVE).ok();
                RawSession.Reply reply = session.multi(
                        Part.create(base),
                        Part.create(OpCode.create2, base + "/a", 0, Ids.OPEN_ACL_UNSAFE),
                        Part.set(base, 0),
                        Part.sequential(base + "/s"),
                        Part.delete(base + "/a", 0));
                assertThat(session.receivedEvents())
                        .containsExactly(
                                "NodeCreated " + base,
                                "NodeCreated " + base + "/a",
                                "NodeDataChanged " + base,
                                "NodeCreated " + base + "/s0000000001",
                                "NodeDeleted " + base + "/a");
                List<OpResult> results = reply.results();
                assertThat(((OpResult.CreateResult) results.get(1)).getStat().getCzxid())
                        .isEqualTo(reply.zxid());
                assertThat(((OpResult.CreateResult) results.get(3)).getPath()).isEqualTo(base + "/s0000000001");
                assertThat(session.multi(Part.create(base + "/b"), Part.check(base, 0), Part.create(base + "/c"))
                                .codes())
                        .containsExactly(0, Code.BADVERSION.intValue(), Code.RUNTIMEINCONSISTENCY.intValue());
                assertThat(session.names(base)).containsExactly("s0000000001");
                assertThat(session.multiRead(Part.get(base), Part.get(base + "/b"))
                                .codes())
                        .containsExactly(0, Code.NONODE.intValue());
            }
        }
    }

    /** Client that reports the port of its server. */
    @SuppressWarnings("try") // close() can throw InterruptedException. No test uses this class in a try statement.
    private static final class LocatableClient extends ZooKeeper {
        LocatableClient(String connectString, Watcher watcher) throws IOException {
            super(connectString, Clients.TIMEOUT_MILLIS, watcher);
        }

        int port() {
            return testableRemoteSocketAddress() instanceof InetSocketAddress address ? address.getPort() : 0;
        }
    }

    @Test
    void item156WatchesMoveWithTheClient() throws Exception {
        Events events = new Events();
        LocatableClient client = new LocatableClient(cluster.connectString(), event -> {});
        try {
            await().ignoreExceptions().until(() -> client.exists(root, false) != null);
            client.getData(root, events, null);
            client.exists(root + "/a", events);
            client.getChildren(root, events);
            client.addWatch(root + "/r", events, AddWatchMode.PERSISTENT_RECURSIVE);
            int port = client.port();
            ServerProcess left = cluster.servers().stream()
                    .filter(server -> server.clientPort() == port)
                    .findAny()
                    .orElseThrow();
            left.kill();
            await().ignoreExceptions().until(() -> client.exists(root, false) != null && client.port() != port);

            client.setData(root, bytes("1"), -1);
            assertThat(events.nextText()).isEqualTo("NodeDataChanged " + root);
            client.create(root + "/a", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            assertThat(events.nextText()).isEqualTo("NodeCreated " + root + "/a");
            assertThat(events.nextText()).isEqualTo("NodeChildrenChanged " + root);
            client.create(root + "/r", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            assertThat(events.nextText()).isEqualTo("NodeCreated " + root + "/r");
            client.create(root + "/r/s", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            assertThat(events.nextText()).isEqualTo("NodeCreated " + root + "/r/s");
        } finally {
            client.close();
            cluster.startAll();
            cluster.awaitServing();
        }
    }
}
