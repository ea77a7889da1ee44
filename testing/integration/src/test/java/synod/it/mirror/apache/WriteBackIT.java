package synod.it.mirror.apache;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.it.mirror.apache.OldEnsembles.assertEqual;
import static synod.it.mirror.apache.OldEnsembles.bytes;
import static synod.testkit.Await.await;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.it.Commands;
import synod.testkit.Cluster;
import synod.testkit.Product;
import synod.testkit.ServerProcess;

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
            await().until(() -> atOld.exists("/many/1", false) == null);
            writes.awaitMore(700);
            atSynod.create("/live", bytes("new"), Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
            await().until(() -> atOld.exists("/live", false) != null);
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
            assertRefused(synod, old, "was copied to Synod. It has " + foreign);
            assertThat(atOld.exists(foreign, false)).isNotNull();
        }
    }

    private static void create(ZooKeeper client, String... paths) throws KeeperException, InterruptedException {
        for (String path : paths) {
            client.create(path, bytes("first"), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    @Test
    @SuppressWarnings("try") // A client may be interrupted while it closes.
    void writesOfLateClientsAreNamedAndStay() throws Exception {
        try (NewEnsemble synod = new NewEnsemble(Product.SYNOD, 1, folder);
                Cluster old = OldEnsembles.start("3.9", 1);
                ZooKeeper atOld = OldEnsembles.connectAsSuperUser(old.connectString())) {
            synod.cluster.awaitServing();
            create(atOld, "/acl", "/both", "/changed", "/deleted");
            synod.order("mirror add old --zookeeper --from " + old.connectString());
            // The comparison finds this without a new zxid, so the mirror gets ahead of ZooKeeper.
            atOld.setACL("/changed", OldEnsembles.acl(OldEnsembles.user("eve")), -1);
            synod.order("mirror switch old");
            create(atOld, "/straggler");
            atOld.setData("/both", bytes("late"), -1);
            atOld.setACL("/acl", Ids.READ_ACL_UNSAFE, -1);
            try (ZooKeeper atSynod = OldEnsembles.connectAsSuperUser(synod.cluster.connectString())) {
                atSynod.setData("/both", bytes("new"), -1);
                atSynod.setData("/changed", bytes("new"), -1);
                atSynod.delete("/deleted", -1);
                Map<String, String> before = OldEnsembles.read(atOld);
                assertRefused(synod, old, "another client has written /acl, /both, /straggler at");
                assertEqual(OldEnsembles.read(atOld), before);

                create(atSynod, "/straggler");
                assertThat(synod.run(NewEnsemble.writeBack(old, "--once", "--overwrite")))
                        .contains("Overwriting /acl", "Overwriting /both")
                        .doesNotContain("/straggler");
                assertEqual(persistent(atOld), persistent(atSynod));
                writeBetweenTwoMultis(synod, old, atSynod, atOld);
            }
            assertRefused(synod, old, "another client has written /between at");
            atOld.delete("/synod-write-back", -1);
            synod.order("mirror remove old");
            assertRefused(synod, old, "at the switch is unknown, so another client can have written /between at");
            assertThat(atOld.exists("/between", false)).isNotNull();
        }
    }

    /** The write-back does not look at the new znode before its own next write. */
    private static void writeBetweenTwoMultis(NewEnsemble synod, Cluster old, ZooKeeper atSynod, ZooKeeper atOld)
            throws Exception {
        create(atSynod, "/started");
        Process writeBack = synod.commands.start(NewEnsemble.writeBack(old));
        try {
            await().until(() -> atOld.exists("/started", false) != null);
            create(atOld, "/between");
            atSynod.setData("/started", bytes("next"), -1);
            await().until(() -> atOld.exists("/started", false).getVersion() == 1);
        } finally {
            writeBack.destroyForcibly().waitFor();
        }
    }

    @Test
    @SuppressWarnings("try") // A client may be interrupted while it closes.
    void refusedAclKeepsNoDataBackAndOlderSynodErasesNone() throws Exception {
        try (NewEnsemble synod = new NewEnsemble(Product.SYNOD, 1, folder);
                Cluster old = OldEnsembles.start("3.4", 1);
                ZooKeeper atOld = OldEnsembles.connectAsSuperUser(old.connectString())) {
            ServerProcess server = synod.cluster.awaitLeader();
            create(atOld, "/app");
            synod.order("mirror add old --zookeeper --from " + old.connectString());
            synod.order("mirror switch old");
            server.kill();
            server.saveData();
            server.configure("authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider");
            synod.cluster.startAndWait();
            try (ZooKeeper atSynod = OldEnsembles.connectAsSuperUser(server.address())) {
                List<ACL> refused = OldEnsembles.acl(new ACL(Perms.ALL, new Id("sasl", "bob")));
                atSynod.create("/new", bytes("data"), refused, CreateMode.PERSISTENT);
                create(atSynod, "/new/child", "/z");
                atSynod.setACL("/app", refused, -1);
                Commands.Outcome outcome = synod.commands.run("", NewEnsemble.writeBack(old, "--once"));
                assertThat(outcome.code()).isEqualTo(1);
                assertThat(outcome.err())
                        .contains("ACL of /app, with the schemes [sasl]", "ACL of /new,", "authProvider")
                        .doesNotContain("login");
                assertThat(persistent(atOld)).containsKeys("/new/child", "/z");
                assertThat(atOld.getData("/new", false, null)).isEqualTo(bytes("data"));
                for (String path : List.of("/app", "/new")) {
                    assertThat(atOld.getACL(path, new Stat())).containsExactly(new ACL(0, Ids.ANYONE_ID_UNSAFE));
                    atSynod.setACL(path, Ids.READ_ACL_UNSAFE, -1);
                }
                synod.run(NewEnsemble.writeBack(old, "--once"));
                assertEqual(persistent(atOld), persistent(atSynod));
            }
            server.kill();
            server.restoreData();
            synod.cluster.startAndWait();
            assertRefused(synod, old, "was restored, promoted or replaced");
            assertThat(persistent(atOld)).containsKeys("/new/child", "/z");
        }
    }
}
