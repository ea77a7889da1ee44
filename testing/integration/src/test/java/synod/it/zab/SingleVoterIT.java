package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** An ensemble switches its protocol while it has one voter, and grows again. That switch lists too few servers to prove its ensemble. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
@ExtendWith(ClusterLogs.class)
class SingleVoterIT {
    private final Cluster cluster = Cluster.prepare(
            new Shape(Product.ZAB, 3), List.of("reconfigEnabled=true", "standaloneEnabled=false", "skipACL=yes"));
    private final MigrationSteps steps = new MigrationSteps(cluster);
    private final ServerProcess single = cluster.servers().get(0);
    private final ServerProcess withData = cluster.servers().get(1);
    private final ServerProcess emptied = cluster.servers().get(2);

    @Test
    void removedAndEmptiedServersLearnTheSwitch() throws Exception {
        for (ServerProcess server : cluster.servers()) {
            steps.toSynod(server);
        }
        cluster.awaitServing();
        try (ZooKeeper client = Clients.connect(single.address())) {
            client.create("/kept", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        emptied.kill();
        emptied.wipe();
        reconfigure(1);
        await("the new members on server 2")
                .until(
                        () -> withData.ask("conf").orElse(""),
                        text -> text.contains("server.1") && !text.contains("server.2"));
        cluster.awaitServing();
        withData.pause();
        awaitAnswer(single, "migration_switch?to=paxos", "\"protocol\":\"paxos");

        withData.resume();
        emptied.start();
        awaitAnswer(withData, "migration", "\"protocol\":\"paxos");
        awaitAnswer(emptied, "migration", "\"protocol\":\"paxos");
        reconfigure(1, 2, 3);
        cluster.awaitServing();
        awaitAnswer(single, "members", "\"may_fail\":1");

        single.kill();
        single.wipe();
        single.start();

        cluster.awaitServing();
        assertThat(TreeCopy.of(single)).containsKey("/kept");
        TreeCopy.assertEqual(cluster.servers());
    }

    private void awaitAnswer(ServerProcess server, String command, String wanted) {
        await(wanted + " from server " + server.id())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> steps.ask(server, command), answer -> answer.contains(wanted));
    }

    private void reconfigure(Integer... ids) throws Exception {
        try (ZooKeeperAdmin admin = new ZooKeeperAdmin(single.address(), Cluster.SESSION_MILLIS, event -> {})) {
            await("the members " + List.of(ids))
                    .ignoreExceptionsInstanceOf(KeeperException.class)
                    .until(() -> admin.reconfigure(null, null, cluster.serverLines(ids), -1, new Stat()) != null);
        }
    }
}
