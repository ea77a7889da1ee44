package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.StaticHostProvider;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.util.ConfigUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Unmodified clients and tools of ZooKeeper follow an ensemble from three servers to five, and to three others. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
@ExtendWith(ClusterLogs.class)
class ReconfigClientsIT {
    private static final int CLIENTS = 100;
    private static final int SESSION_MILLIS = 60_000;

    private final List<ZooKeeper> clients = new ArrayList<>();

    @Test
    void clientsFollowTheMembersAndKeepTheirSessions() throws Exception {
        List<String> settings = List.of(
                "reconfigEnabled=true",
                "skipACL=yes",
                "maxSessionTimeout=" + SESSION_MILLIS,
                "synod.reconfig.patienceMillis=30000");
        try (Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 5), settings)) {
            List<ServerProcess> servers = cluster.servers();
            for (ServerProcess server : servers.subList(0, 3)) {
                cluster.list(server, 1, 2, 3);
                server.start();
            }
            cluster.awaitServing();
            String first =
                    servers.subList(0, 3).stream().map(ServerProcess::address).collect(Collectors.joining(","));
            try (CuratorFramework curator = CuratorFrameworkFactory.newClient(first, new RetryForever(100));
                    ZooKeeperAdmin admin = new ZooKeeperAdmin(servers.get(2).address(), SESSION_MILLIS, event -> {})) {
                curator.start();
                connect(named(first));
                cluster.startAll();

                follow(admin, cluster.serverLines(1, 2, 3, 4, 5));
                awaitSpread(servers, curator);

                follow(admin, cluster.serverLines(3, 4, 5));
                servers.subList(0, 2).forEach(ServerProcess::kill);
                awaitSpread(servers.subList(2, 5), curator);

                assertThat(curator.getChildren().forPath("/"))
                        .filteredOn(name -> name.startsWith("client"))
                        .hasSize(CLIENTS);
                assertApacheReadsTheFiles(
                        servers.get(3), admin.exists("/zookeeper/config", false).getMzxid());
            } finally {
                clients.parallelStream().forEach(ReconfigClientsIT::close);
            }
        }
    }

    /** Replaces addresses by host names. The client looks for its present server in a new list by name. */
    private static String named(String servers) throws IOException {
        return servers.replace("127.0.0.1", InetAddress.getAllByName("127.0.0.1")[0].getHostName());
    }

    /** Connects the clients. Each one chooses its servers by chance, with a fixed seed. */
    private void connect(String servers) throws IOException, KeeperException, InterruptedException {
        SplittableRandom seeds = new SplittableRandom(1);
        for (int i = 0; i < CLIENTS; i++) {
            StaticHostProvider hosts =
                    new StaticHostProvider(new ConnectStringParser(servers).getServerAddresses(), seeds.nextLong());
            ZooKeeper client = new ZooKeeper(servers, SESSION_MILLIS, event -> {}, false, hosts);
            clients.add(client);
            Clients.reconnected(client).create("/client" + i, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        }
    }

    /** Changes the members, and passes the reply to the clients as ZooKeeper's documentation recommends. */
    private void follow(ZooKeeperAdmin admin, List<String> members)
            throws IOException, KeeperException, InterruptedException {
        Stat stat = new Stat();
        byte[] reply = admin.reconfigure(null, null, members, -1, stat);
        String[] versionAndServers = ConfigUtils.getClientConfigStr(new String(reply, StandardCharsets.UTF_8))
                .split(" ", -1);
        assertThat(versionAndServers[0]).isEqualTo(Long.toHexString(stat.getMzxid()));
        String servers = named(versionAndServers[1]);
        for (ZooKeeper client : clients) {
            client.updateServerList(servers);
        }
    }

    /** Waits until Curator knows these servers, and each has at least a third of its share of the clients. */
    private void awaitSpread(List<ServerProcess> servers, CuratorFramework curator) {
        await().untilAsserted(() -> {
            assertThat(curator.getZookeeperClient().getCurrentConnectionString().split(",", -1))
                    .containsExactlyInAnyOrderElementsOf(
                            servers.stream().map(ServerProcess::address).toList());
            List<Long> sessions = servers.stream()
                    .map(server -> server.ask("cons")
                            .orElse("")
                            .lines()
                            .filter(line -> line.contains("sid="))
                            .count())
                    .toList();
            assertThat(sessions).allMatch(count -> 3 * count * servers.size() >= CLIENTS);
            assertThat(sessions.stream().mapToLong(Long::longValue).sum())
                    .as("with Curator and the administrator")
                    .isEqualTo(CLIENTS + 2);
        });
    }

    private static void assertApacheReadsTheFiles(ServerProcess server, long version)
            throws QuorumPeerConfig.ConfigException {
        Path file = server.folder().resolve("zoo.cfg");
        await("the pointer to the dynamic file")
                .until(() -> Files.readString(file).strip().endsWith(Long.toHexString(version)));
        // Apache's reader turns unknown keys into system properties.
        Properties before = (Properties) System.getProperties().clone();
        try {
            QuorumPeerConfig apache = new QuorumPeerConfig();
            apache.parse(file.toString());
            assertThat(apache.getQuorumVerifier().getVotingMembers()).containsOnlyKeys(3L, 4L, 5L);
            assertThat(apache.getQuorumVerifier().getVersion()).isEqualTo(version);
        } finally {
            System.setProperties(before);
            QuorumPeerConfig.setReconfigEnabled(false);
        }
    }

    private static void close(ZooKeeper client) {
        try {
            client.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
