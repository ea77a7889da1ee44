package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.StatsTrack;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.quorum.QuorumPacket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.it.Commands;
import synod.it.cluster.Clients;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.RequestEncoder;

/** A leader of each product, with a follower of each, gives the same answers to clients and to a scripted learner. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
@ExtendWith(ClusterLogs.class)
class BothLeadersIT {
    private static final int PROPOSAL = 2;
    private static final int COMMIT = 4;
    private static final int PING = 5;
    private static final int NEW_LEADER = 10;
    private static final int FOLLOWER_INFO = 11;
    private static final int DIFF = 13;
    private static final int TRUNC = 14;
    private static final int SNAP = 15;
    private static final int LEADER_INFO = 17;
    private static final int ACK_EPOCH = 18;

    @ParameterizedTest
    @EnumSource(names = {"APACHE", "ZAB"})
    void leaderBehavesLikeTheOtherProduct(Product product) throws Exception {
        Cluster cluster = Cluster.prepareMixed(
                List.of(product == Product.ZAB ? Product.APACHE : Product.ZAB, product, product),
                List.of(),
                List.of("extendedTypesEnabled=true", "enforceQuota=true", MigrationSteps.LONG_SESSIONS),
                false);
        cluster.servers().forEach(server -> server.addJavaOptions(List.of("-Dznode.container.checkIntervalMs=100")));
        ServerProcess leader = cluster.startAndWait().moveLeadership(product);
        assertStartOfEpochIsKnown(leader);
        try (ZooKeeperAdmin here = new ZooKeeperAdmin(leader.address(), 10_000, event -> {});
                ZooKeeperAdmin there =
                        new ZooKeeperAdmin(cluster.servers().get(0).address(), 10_000, event -> {})) {
            Clients.reconnected(here);
            Clients.reconnected(there);
            assertSynchronization(cluster.peerPort(leader), here);
            assertFeatures(here, there, "/a");
            assertFeatures(there, here, "/b");
            assertExpiry(cluster.servers().get(0), leader, here);
        }
        TreeCopy.assertEqual(cluster.servers());
        Commands.Outcome compared =
                new Commands(leader.folder(), cluster.connectString()).run("", "migrate", "compare");
        assertThat(compared.code()).as(compared.out()).isZero();
    }

    /** Before the first transaction of an epoch, Apache's leader shows its clients the zxid {@code (epoch, 0)}. */
    private static void assertStartOfEpochIsKnown(ServerProcess leader) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), leader.clientPort())) {
            ByteWriter out = new ByteWriter(64);
            RequestEncoder.connect(
                    out, new ConnectRequest(0, 1L << 32, 60_000, 0, Bytes.wrap(new byte[16]), false, false));
            socket.getOutputStream().write(out.toBytes().toArray());
            assertThat(socket.getInputStream().read())
                    .as("the first byte of a reply")
                    .isZero();
        }
    }

    private static void assertSynchronization(int port, ZooKeeper client) throws Exception {
        client.setData("/", null, -1);
        long last = client.setData("/", null, -1).getMzxid();
        long epoch = last >> 32;

        assertThat(follow(port, epoch, 0, last)).containsExactly(DIFF, NEW_LEADER);
        assertThat(follow(port, epoch, 0, last - 1)).containsExactly(DIFF, PROPOSAL, COMMIT, NEW_LEADER);
        assertThat(follow(port, epoch, 0, last + 1)).containsExactly(TRUNC, NEW_LEADER);
        assertThat(follow(port, epoch, 0, (epoch + 1) << 32)).containsExactly(SNAP);
        assertThat(follow(port, epoch, 0, -1)).containsExactly(SNAP);
        assertThatThrownBy(() -> follow(port, epoch, Long.MAX_VALUE, last))
                .as("a learner with newer members")
                .isInstanceOf(IOException.class);
    }

    /** Joins late, with Apache's own classes for the bytes. Returns the types of the packets of the synchronization. */
    private static List<Integer> follow(int port, long epoch, long membersVersion, long zxid) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) Cluster.MAX_WAIT.toMillis());
            BinaryOutputArchive out = BinaryOutputArchive.getArchive(socket.getOutputStream());
            BinaryInputArchive in = BinaryInputArchive.getArchive(socket.getInputStream());
            byte[] info = ByteBuffer.allocate(20)
                    .putLong(9)
                    .putInt(0x10000)
                    .putLong(membersVersion)
                    .array();
            out.writeRecord(new QuorumPacket(FOLLOWER_INFO, 0, info, null), "packet");
            QuorumPacket packet = new QuorumPacket();
            in.readRecord(packet, "packet");
            assertThat(packet.getType()).isEqualTo(LEADER_INFO);
            assertThat(packet.getZxid()).isEqualTo(epoch << 32);
            assertThat(packet.getData()).containsExactly(0, 1, 0, 0);
            out.writeRecord(new QuorumPacket(ACK_EPOCH, zxid, new byte[4], null), "packet");
            List<Integer> types = new ArrayList<>();
            while (packet.getType() != NEW_LEADER && packet.getType() != SNAP) {
                in.readRecord(packet, "packet");
                types.add(packet.getType());
            }
            types.removeIf(type -> type == PING);
            return types;
        }
    }

    private static void assertFeatures(ZooKeeperAdmin writer, ZooKeeper watcher, String root) throws Exception {
        CountDownLatch deleted = new CountDownLatch(3);
        watcher.addWatch(
                root,
                event -> {
                    if (event.getType() == EventType.NodeDeleted) {
                        deleted.countDown();
                    }
                },
                AddWatchMode.PERSISTENT_RECURSIVE);
        writer.multi(List.of(
                create(root, CreateMode.PERSISTENT),
                create(root + "/container", CreateMode.CONTAINER),
                create(root + "/container/child", CreateMode.EPHEMERAL),
                Op.delete(root + "/container/child", 0)));
        writer.create(root + "/ttl", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, new Stat(), 1);
        assertThat(deleted.await(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();

        StatsTrack quota = new StatsTrack();
        quota.setCountHardLimit(2);
        String limits = "/zookeeper/quota" + root;
        writer.create(limits, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        writer.create(limits + "/zookeeper_limits", quota.getStatsBytes(), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        writer.create(
                limits + "/zookeeper_stats",
                new StatsTrack().getStatsBytes(),
                Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT);
        writer.create(root + "/fits", new byte[7], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        // Apache's leader checks quotas against its applied tree. One of the two clients is connected to it.
        watcher.setData("/", null, -1);
        assertThatThrownBy(() -> writer.create(root + "/more", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                .isInstanceOf(KeeperException.QuotaExceededException.class);
        assertThatThrownBy(() -> writer.multi(List.of(Op.delete(root + "/fits", 0), Op.check(root, 9))))
                .isInstanceOf(KeeperException.BadVersionException.class);
        assertThatThrownBy(() -> writer.reconfigure(null, "1", null, -1, null))
                .isInstanceOf(KeeperException.ReconfigDisabledException.class);
    }

    /** One session ends with creates on their way. Another one moves to the other product, and expires there. */
    private static void assertExpiry(ServerProcess follower, ServerProcess leader, ZooKeeper reader) throws Exception {
        reader.create("/owned", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        try (ZooKeeper closing = Clients.connect(follower.address())) {
            for (int i = 0; i < 100; i++) {
                closing.create(
                        "/owned/" + i,
                        null,
                        Ids.OPEN_ACL_UNSAFE,
                        CreateMode.EPHEMERAL,
                        (code, path, context, name) -> {},
                        null);
            }
        }
        try (ZooKeeper silent = Clients.connect(leader.address(), 6_000, event -> {})) {
            silent.updateServerList(follower.address());
            Clients.reconnected(silent).create("/owned/silent", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            reader.setData("/owned", null, -1);
            assertThat(reader.getChildren("/owned", false)).containsExactly("silent");
            silent.getTestable().injectSessionExpiration();
            await("the end of the session")
                    .until(() -> reader.getChildren("/owned", false).isEmpty());
        }
    }

    private static Op create(String path, CreateMode mode) {
        return Op.create(path, null, Ids.OPEN_ACL_UNSAFE, mode);
    }
}
