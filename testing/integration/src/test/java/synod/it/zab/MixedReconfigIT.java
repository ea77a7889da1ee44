package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.testkit.Await.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Clients;
import synod.it.thirdparty.SteadyWriters;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;

/** Changes the members of an ensemble of both products, with a leader of each. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
@ExtendWith(ClusterLogs.class)
class MixedReconfigIT {
    private static final List<Product> PRODUCTS = List.of(Product.ZAB, Product.APACHE, Product.ZAB, Product.APACHE);

    private final Cluster cluster = Cluster.prepareMixed(
            PRODUCTS,
            List.of(),
            List.of("reconfigEnabled=true", "standaloneEnabled=false", "skipACL=yes", MigrationSteps.LONG_SESSIONS),
            false);
    private final List<ServerProcess> servers = cluster.servers();

    @Test
    void serversJoinChangeRolesAndLeave() throws Exception {
        MigrationSteps steps = new MigrationSteps(cluster);
        servers.subList(0, 2).forEach(server -> cluster.list(server, 1, 2));
        cluster.list(servers.get(2), 1, 2, 3);
        cluster.list(servers.get(3), 1, 2, 4);
        steps.toSynod(servers.get(0));
        servers.get(1).start();
        cluster.awaitServing();
        steps.toSynod(servers.get(2));
        servers.get(3).start();
        cluster.awaitServing();

        try (SteadyWriters writers = new SteadyWriters(cluster)) {
            // Each list without the leader gives leadership to the other product.
            change("-v-v");
            change("ov-v");
            change("vvvv");
            change("v-v-");
            assertThat(cluster.awaitLeader().product()).isEqualTo(Product.ZAB);
            assertRefusals();
            change("vovo");
            change("vvv-");
            change("-v-v");
            assertThat(cluster.awaitLeader().product()).isEqualTo(Product.APACHE);
            change("vvv-");
            writers.awaitWrites();

            // The changed members survive a replacement, both switches, and the way back.
            servers.get(3).kill();
            steps.toSynod(servers.get(1));
            steps.switchTo("paxos");
            steps.switchTo("zab");
            String version = change("vvo-");
            await("the dynamic file")
                    .until(() -> Files.readString(MigrationSteps.fileOf(servers.get(1)))
                            .strip()
                            .endsWith(version));
            steps.toApache(servers.get(1));
            cluster.awaitServing();
            writers.awaitWrites();
            writers.audit();
        }
        TreeCopy.assertEqual(servers.subList(0, 3));
    }

    /**
     * Changes the members, and waits until each running server has them.
     *
     * @param roles for each server: v for a voter, o for an observer, - for none
     * @return the new version
     */
    private String change(String roles) throws Exception {
        List<String> lines = new ArrayList<>();
        for (ServerProcess server : servers) {
            char role = roles.charAt(server.id() - 1);
            if (role != '-') {
                lines.add(cluster.serverLines(server.id())
                        .get(0)
                        .replace("participant", role == 'v' ? "participant" : "observer"));
            }
        }
        Stat stat = new Stat();
        try (ZooKeeperAdmin admin = new ZooKeeperAdmin(cluster.connectString(), 60_000, event -> {})) {
            // A change of the leader ends the connection, and new voters may not follow yet.
            byte[] reply = await(roles)
                    .ignoreExceptionsMatching(e -> e instanceof KeeperException.ConnectionLossException
                            || e instanceof KeeperException.NewConfigNoQuorum
                            || e instanceof KeeperException.ReconfigInProgress)
                    .until(() -> admin.reconfigure(null, null, lines, -1, stat), Objects::nonNull);
            assertThat(new String(reply, StandardCharsets.UTF_8).lines()).containsAll(lines);
        }
        String version = Long.toHexString(stat.getMzxid());
        for (ServerProcess server : servers) {
            List<String> modes = switch (roles.charAt(server.id() - 1)) {
                case 'v' -> List.of("leader", "follower");
                case 'o' -> List.of("observer");
                default -> List.of("follower");
            };
            await(roles + " on server " + server.id())
                    .until(() -> !server.isAlive()
                            || (modes.contains(server.mode())
                                    && server.ask("conf").orElse("").contains("version=" + version)));
        }
        return version;
    }

    private void assertRefusals() throws Exception {
        try (ZooKeeperAdmin admin = new ZooKeeperAdmin(cluster.awaitLeader().address(), 60_000, event -> {})) {
            Clients.reconnected(admin);
            assertThatThrownBy(() -> admin.reconfigure(null, "1", null, 1, null))
                    .isInstanceOf(KeeperException.BadVersionException.class);
            assertThatThrownBy(() -> admin.reconfigure("server.1=127.0.0.1:1:2;3", null, null, -1, null))
                    .as("other ports of a member")
                    .isInstanceOf(KeeperException.BadArgumentsException.class);
            assertThatThrownBy(() -> admin.reconfigure("server.9=x", null, null, -1, null))
                    .isInstanceOf(KeeperException.BadArgumentsException.class);
            assertThatThrownBy(() -> admin.reconfigure("server.9=127.0.0.1:1:2;3", "1", null, -1, null))
                    .isInstanceOf(KeeperException.NewConfigNoQuorum.class);
        }
    }
}
