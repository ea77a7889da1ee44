package synod.it.mirror.apache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static synod.it.mirror.apache.OldEnsembles.assertEqual;
import static synod.it.mirror.apache.OldEnsembles.bytes;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.it.Commands;
import synod.testkit.Cluster;
import synod.testkit.Product;

/** Item 70 of the mirrors: after a switch, {@code mirror write-back} keeps Apache ZooKeeper equal to Synod. */
@Tag("full")
class WriteBackIT {
    @TempDir
    Path folder;

    /** Returns the access list and the data of each persistent znode of the clients. */
    private static Map<String, String> persistent(ZooKeeper client) {
        Map<String, String> znodes = new TreeMap<>();
        OldEnsembles.read(client).forEach((path, text) -> {
            String[] statAndRest = text.split(" ", 2);
            boolean isEphemeral = !statAndRest[0].split(",", -1)[7].equals("0");
            if (!isEphemeral && !path.startsWith("/zookeeper") && !path.startsWith("/synod")) {
                znodes.put(path, statAndRest[1]);
            }
        });
        return znodes;
    }

    private static String sequential(ZooKeeper client, String prefix) throws KeeperException, InterruptedException {
        return client.create(prefix, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
    }

    private static void assertRefused(NewEnsemble synod, Cluster old, String reason) throws Exception {
        Commands.Outcome outcome = synod.commands.run("", NewEnsemble.writeBack(old, "--once"));
        assertThat(outcome.err()).contains(reason);
        assertThat(outcome.code()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.4", "3.9"})
    @SuppressWarnings("try") // A client may be interrupted while it closes.
    void oldEnsembleFollowsUntilAClientWritesToIt(String version) throws Exception {
        try (NewEnsemble synod = new NewEnsemble(Product.SYNOD, 1, folder);
                Cluster old = OldEnsembles.start(version, 1);
                ZooKeeper atOld = OldEnsembles.connectAsSuperUser(old.connectString())) {
            synod.cluster.awaitServing();
            OldEnsembles.fill(atOld, 600);
            synod.order("mirror add old --zookeeper --from " + old.connectString());
            assertRefused(synod, old, "Run synod mirror switch first");
            synod.order("mirror switch old");
            try (ZooKeeper atSynod = OldEnsembles.connectAsSuperUser(synod.cluster.connectString())) {
                follow(synod, old, atSynod, atOld);
                assertThat(synod.run(NewEnsemble.writeBack(old, "--once"))).contains("the same persistent znodes");
                assertEqual(persistent(atOld), persistent(atSynod));
                assertThat(atOld.exists("/owned/super", false)).isNull();
                for (String prefix : List.of("/queue/n-", "/owned/n-")) {
                    assertThat(sequential(atOld, prefix)).isGreaterThanOrEqualTo(sequential(atSynod, prefix));
                }
            }
            atOld.setData("/null", bytes("back"), -1);
            assertRefused(synod, old, "another client has written");
            assertThat(atOld.getData("/null", false, null)).isEqualTo(bytes("back"));
        }
    }

    /** Writes before, during and after a write-back that is killed. */
    private static void follow(NewEnsemble synod, Cluster old, ZooKeeper atSynod, ZooKeeper atOld) throws Exception {
        ZKUtil.deleteRecursive(atSynod, "/many/1");
        for (int i = 0; i < 3; i++) {
            atSynod.setData("/long" + i, new byte[900_000], -1);
            atSynod.create("/owned/n-", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
        }
        Process writeBack = synod.commands.start(NewEnsemble.writeBack(old));
        try (RandomWrites writes = new RandomWrites(atSynod, 300)) {
            await().atMost(Cluster.MAX_WAIT).until(() -> atOld.exists("/many/1", false) == null);
            writes.awaitMore(700);
            atSynod.create("/live", bytes("new"), Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
            await().atMost(Cluster.MAX_WAIT).until(() -> atOld.exists("/live", false) != null);
            writeBack.destroyForcibly().waitFor();
            writes.awaitMore(300);
        } finally {
            writeBack.destroyForcibly();
        }
        atSynod.setACL("/secret", OldEnsembles.acl(OldEnsembles.user("eve")), -1);
    }

    @Test
    @SuppressWarnings("try") // A client may be interrupted while it closes.
    void unrelatedEnsembleIsLeftAlone() throws Exception {
        try (NewEnsemble synod = new NewEnsemble(Product.SYNOD, 1, folder);
                Cluster old = OldEnsembles.start("3.9", 1);
                ZooKeeper atOld = OldEnsembles.connectAsSuperUser(old.connectString())) {
            synod.cluster.awaitServing();
            synod.order("mirror add old --zookeeper --from " + old.connectString());
            synod.order("mirror switch old");
            String foreign = sequential(atOld, "/foreign-");
            assertRefused(synod, old, "was copied to Synod");
            assertThat(atOld.exists(foreign, false)).isNotNull();
        }
    }
}
