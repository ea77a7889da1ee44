package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.SyncRequest;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import synod.it.audit.Load;
import synod.it.cluster.Clients;
import synod.it.cluster.RawClient;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Pauses the leader until another server leads, and then resumes it. */
@Tag("full")
@ParameterizedClass
@MethodSource("synod.testkit.Shape#ensembles")
@ExtendWith(ClusterLogs.class)
class PauseIT {
    private static final int TICK_MILLIS = 500;

    /** The minimum session timeout of these servers. */
    private static final int SESSION_MILLIS = 2 * TICK_MILLIS;

    private final Shape shape;

    PauseIT(Shape shape) {
        this.shape = shape;
    }

    @Test
    void noWriteIsLostWhenTheLeaderPauses() throws Exception {
        try (Cluster cluster = Cluster.start(shape, TICK_MILLIS, List.of());
                Load load = Load.start(cluster, 7)) {
            for (double timeouts : new double[] {0.5, 1, 3, 10}) {
                load.awaitAcknowledged(100);
                ServerProcess leader = cluster.awaitLeader();
                long begin = System.nanoTime();
                leader.pause();
                await("a pause of " + timeouts + " session timeouts")
                        .until(() -> System.nanoTime() - begin > timeouts * SESSION_MILLIS * 1e6);
                leader.resume();
                cluster.awaitServing();
                load.awaitAcknowledged(10);
                load.assertIdleSessionsLive();
            }
            load.audit();
        }
    }

    /**
     * A client sends {@code sync} and a read to the paused leader, after other clients have changed the znode. When the leader
     * resumes, it finds the requests in its socket. It may close the connection, but must not return the old data.
     */
    @Test
    void aResumedLeaderReturnsNoOldData() throws Exception {
        Assumptions.assumeTrue(
                shape.product() == Product.SYNOD, "the reference answers a sync from what its leader believes");
        try (Cluster cluster = Cluster.start(shape, TICK_MILLIS, List.of())) {
            for (int round = 0; round < 3; round++) {
                resumeTheLeaderWithAPendingRead(cluster, "/answer" + round);
            }
        }
    }

    private static void resumeTheLeaderWithAPendingRead(Cluster cluster, String path) throws Exception {
        ServerProcess leader = cluster.awaitLeader();
        List<ServerProcess> others =
                cluster.servers().stream().filter(server -> server != leader).toList();
        ZooKeeper writer =
                Clients.connect(others.get(0).address() + "," + others.get(1).address());
        writer.create(path, bytes("before"), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        try (RawClient client = new RawClient(leader)) {
            client.handshake(10_000);
            assertThat(syncRead(client, path)).isEqualTo("before");

            leader.pause();
            try {
                await("a write without the leader")
                        .ignoreExceptions()
                        .until(() -> writer.setData(path, bytes("after"), -1) != null);
                client.send(3, OpCode.sync, new SyncRequest(path));
                client.send(4, OpCode.getData, new GetDataRequest(path, false));
            } finally {
                leader.resume();
            }
            assertThat(dataOrEmpty(client)).isIn("after", "nothing");
        }
        cluster.awaitServing();
        writer.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String syncRead(RawClient client, String path) throws IOException {
        client.send(1, OpCode.sync, new SyncRequest(path));
        client.send(2, OpCode.getData, new GetDataRequest(path, false));
        return dataOrEmpty(client);
    }

    /** Returns the data, or an empty text if the {@code sync} or the read failed or the connection was closed. */
    private static String dataOrEmpty(RawClient client) {
        try {
            RawClient.Frame synced = client.receive();
            RawClient.Frame read = client.receive();
            if (synced.header().getErr() != 0 || read.header().getErr() != 0) {
                return "nothing";
            }
            return new String(read.read(new GetDataResponse()).getData(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "nothing";
        }
    }
}
